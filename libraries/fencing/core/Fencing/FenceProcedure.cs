using System.Collections.Immutable;
using Quorate.Model.Fencing;

namespace Quorate.Quorum.Core.Fencing;

/// <summary>
/// The steps of fencing (rule S6): all devices of a method are switched off, then each must give its <see cref="FenceProof"/>. If a method
/// fails, the next one is tried. Once the incarnation has ended, the power devices switched off in any round are switched on again;
/// a failure to do so does not undo the fence.
/// </summary>
/// <remarks>Source: DESIGN 3, S6; the order of methods as in fenced(8). The steps follow from the results alone, so they can be replayed.</remarks>
public static class FenceProcedure
{
    /// <summary>How often all methods are gone through before an administrator is called.</summary>
    public const int RoundsMax = 3;

    /// <summary>Between two rounds: a device that was busy, or its switch restarting, may be back by then.</summary>
    public static readonly TimeSpan RoundPause = TimeSpan.FromSeconds(5);

    /// <summary>How long an administrator is waited for before all is tried again.</summary>
    public static readonly TimeSpan RetryPause = TimeSpan.FromMinutes(1);

    /// <summary>How often a device is told to switch on before somebody has to do it by hand.</summary>
    public const int OnAttemptsMax = 3;

    /// <summary>Replaces both limits while an instance of a cloud stops or starts. The pauses alone add up to five minutes.</summary>
    internal const int TransitionAttemptsMax = 60;

    /// <summary>The detail recorded when a SCSI key is absent before fencing.</summary>
    public const string KeyNotRegistered = "the node's key is not registered, so its absence proves nothing; check <unfence>";

    /// <summary>The next step.</summary>
    /// <param name="methods">The node's methods, in order.</param>
    /// <param name="results">What came of the steps of this round so far.</param>
    /// <param name="switchedOff">The devices to switch on again, of this round and of those before, as the fence row has them.</param>
    /// <param name="hasEnded">True once the incarnation is stored as ended, by these steps or by something else meanwhile.</param>
    public static FenceStep Next(
        ImmutableArray<FenceMethod> methods, ImmutableArray<FenceResult> results, ImmutableArray<FenceTarget> switchedOff, bool hasEnded)
    {
        if (hasEnded)
        {
            return SwitchOn(methods, results, switchedOff);
        }

        for (int method = 0; method < methods.Length; method++)
        {
            if (SwitchOff(methods[method], method, [.. results.Where(result => result.Method == method)]) is { } step)
            {
                return step;
            }
        }

        IEnumerable<string> failures = results.Where(HasFailed).Select(result => Describe(methods, result))
            .Concat(methods.Select(WhyUnusable).OfType<string>());
        return new FenceStep.GiveUp(methods.IsEmpty ? "no fence device is configured for the node" : string.Join("; ", failures));
    }

    /// <summary>A result in words: which device, what it was told, what came of it.</summary>
    public static string Describe(ImmutableArray<FenceMethod> methods, FenceResult result)
    {
        FenceMethod method = methods[result.Method];
        string outcome = result.Outcome switch
        {
            FenceOutcome.Done => "done",
            FenceOutcome.IsOff => "it is off",
            FenceOutcome.IsOn => "it is still on",
            FenceOutcome.TimedOut => "timed out",
            FenceOutcome.Unstartable => "the agent cannot be run",
            _ => "failed",
        };
        return $"method {method.Name}, device {method.Devices[result.Device].Name}, {Text(result.Action)}: {outcome}"
            + (result.Detail.Length == 0 ? "" : $" ({result.Detail})");
    }

    /// <summary>The word the agent is told.</summary>
    public static string Text(FenceAction action) => action switch
    {
        FenceAction.Off => "off",
        FenceAction.Status or FenceAction.CheckKey => "status",
        FenceAction.Reboot => "reboot",
        FenceAction.Monitor => "monitor",
        _ => "on",
    };

    /// <summary>
    /// The steps after a failed round. Some scripts fail to switch off a machine that is off already, and their exit status then proves
    /// nothing. Once the machine has power again, the next round's <c>off</c> can succeed.
    /// </summary>
    internal static IEnumerable<FenceStep.Run> BeforeRetry(ImmutableArray<FenceMethod> methods, ImmutableArray<FenceResult> results) =>
        from result in results
        where result.Outcome == FenceOutcome.Unconfirmed && MayBoot(methods[result.Method].Devices[result.Device])
        from device in methods[result.Method].Devices.Index()
        where MayBoot(device.Item)
        select new FenceStep.Run(result.Method, device.Index, FenceAction.On, "the agent may refuse to switch off what is off");

    /// <summary>The number of rounds after which an administrator is called, given the results of a failed round.</summary>
    internal static int RoundsMaxAfter(ImmutableArray<FenceMethod> methods, ImmutableArray<FenceResult> results) =>
        results.Any(result => result.Action == FenceAction.Status && IsInTransition(methods, result)) ? TransitionAttemptsMax : RoundsMax;

    private static bool IsInTransition(ImmutableArray<FenceMethod> methods, FenceResult result) =>
        FenceReply.HasNoStatus(result) && PowerAgents.FailsInTransition(methods[result.Method].Devices[result.Device]);

    /// <summary>Until the fence has succeeded, even a fabric device may be on.</summary>
    private static bool MayBoot(FenceDevice device) => device.PowerKind == PowerKind.Plain && (!device.StaysOff || device.IsPowerAssumed);

    private static FenceStep? SwitchOff(FenceMethod method, int index, ImmutableArray<FenceResult> results)
    {
        if (WhyUnusable(method) is not null)
        {
            return null;
        }

        foreach ((int position, FenceAction action) in ActionsOf(method))
        {
            FenceDevice device = method.Devices[position];
            FenceResult? result = results.FirstOrDefault(known => known.Device == position && known.Action == action);
            if (result is null)
            {
                return new FenceStep.Run(index, position, action, $"method {method.Name}, device {device.Name}")
                {
                    Pause = action is FenceAction.Off or FenceAction.Reboot ? device.Delay : TimeSpan.Zero,
                };
            }

            // A failed `off` is tolerated only where `status` alone is proof.
            if (HasFailed(result) && (action, device.Proof) is not (FenceAction.Off, FenceProof.Status))
            {
                return null;
            }
        }

        string names = string.Join(", ", method.Devices.Select(device => device.Name));
        bool isVerified = method.Devices.All(device => device.Proof != FenceProof.ExitStatus);
        return new FenceStep.Conclude(index, $"method {method.Name}: {names} {(isVerified ? "off and verified" : "reported success")}");
    }

    private static string? WhyUnusable(FenceMethod method) =>
        method.Devices.FirstOrDefault(device => device.Conflict is not null) is { } shared
            ? $"method {method.Name}, device {shared.Name}: {shared.Conflict}"
        : method.Devices.Any(device => device.Proof != FenceProof.None) ? null
        : method.Devices.Any(FenceClassifier.IsUntrustedSbd) ? $"method {method.Name}: {FenceClassifier.SbdProvesNothing}"
        : $"method {method.Name} contains only heuristics";

    private static IEnumerable<(int Position, FenceAction Action)> ActionsOf(FenceMethod method)
    {
        (int Index, FenceDevice Item)[] devices = [.. method.Devices.Index()];
        return
        [
            .. devices.Where(device => device.Item.Proof == FenceProof.KeyRemoval).Select(device => (device.Index, FenceAction.CheckKey)),
            .. devices.Select(device => (device.Index, device.Item.Metadata.OnlyReboots ? FenceAction.Reboot : FenceAction.Off)),
            .. devices.Where(device => device.Item.Proof is FenceProof.Status or FenceProof.KeyRemoval)
                .Select(device => (device.Index, FenceAction.Status)),
        ];
    }

    private static FenceStep SwitchOn(
        ImmutableArray<FenceMethod> methods, ImmutableArray<FenceResult> results, ImmutableArray<FenceTarget> switchedOff)
    {
        List<string> failed = [.. OwedPower.Withheld(switchedOff, methods, results)];
        (FenceTarget Target, int Attempts)? next = null;
        foreach (FenceTarget target in switchedOff)
        {
            if (Find(methods, target) is not { } place)
            {
                failed.Add($"method {target.Method + 1}, device {target.Device + 1}{(target.Name.Length > 0 ? $", {target.Name}" : "")}: not in the configuration any more");
                continue;
            }

            FenceDevice device = methods[place.Method].Devices[place.Device];
            ImmutableArray<FenceResult> tried =
                [.. results.Where(result => result.Action == FenceAction.On && result.Method == place.Method && result.Device == place.Device)];
            if (device.StaysOff || tried.Any(result => result.Outcome == FenceOutcome.Done))
            {
                continue;
            }

            if (tried is [.., var last] && tried.Length >= (IsInTransition(methods, last) ? TransitionAttemptsMax : OnAttemptsMax))
            {
                failed.Add(Describe(methods, last));
            }
            else if (next is not { } chosen || tried.Length < chosen.Attempts)
            {
                next = (place, tried.Length);
            }
        }

        return (next, failed) switch
        {
            ({ } device, _) => new FenceStep.Run(
                device.Target.Method, device.Target.Device, FenceAction.On,
                $"method {methods[device.Target.Method].Name}, device {methods[device.Target.Method].Devices[device.Target.Device].Name}")
            {
                Pause = device.Attempts == 0 ? TimeSpan.Zero : RoundPause,
            },
            (null, []) => new FenceStep.Finished("the incarnation has ended"),
            _ => new FenceStep.StaysOff(string.Join("; ", failed)),
        };
    }

    /// <summary>Where the device stands now: at its place, else the first of its name.</summary>
    private static FenceTarget? Find(ImmutableArray<FenceMethod> methods, FenceTarget target)
    {
        bool isThere = target.Method < methods.Length && target.Device < methods[target.Method].Devices.Length;
        if (target.Name.Length == 0 || (isThere && methods[target.Method].Devices[target.Device].Name == target.Name))
        {
            return isThere ? target : null;
        }

        return methods.SelectMany((method, index) => method.Devices.Select((device, position) => new FenceTarget(index, position, device.Name)))
            .Where(known => known.Name == target.Name)
            .Select(known => (FenceTarget?)known)
            .FirstOrDefault();
    }

    private static bool HasFailed(FenceResult result) => result.Action switch
    {
        FenceAction.Status => result.Outcome != FenceOutcome.IsOff,
        FenceAction.CheckKey => result.Outcome != FenceOutcome.IsOn,
        _ => result.Outcome is not (FenceOutcome.Done or FenceOutcome.IsOff),
    };
}
