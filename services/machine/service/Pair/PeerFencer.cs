using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Machine.Core.Pair;
using Quorate.Model.Fencing;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Drivers;

namespace Quorate.Machine.Service.Pair;

/// <summary>Operates the peer's power devices without the database. Each method returns null for success, and otherwise why not.</summary>
internal sealed class PeerFencer(PairNames names, PairState first, IFencingServer machine, IFenceAgents agents, TimeProvider time)
{
    private static readonly TimeSpan TurnPoll = TimeSpan.FromMilliseconds(100);

    private readonly NodeName _peer = new(names.Peer);

    /// <summary>Null if an earlier process has sent the commands.</summary>
    private ImmutableArray<FenceTarget>? _switchedOff = first.OwesPower ? null : [];

    /// <inheritdoc cref="PairState.HasStoppedGuest"/>
    public bool HasStoppedGuest { get; private set; } = first is { OwesPower: true, HasStoppedGuest: true };

    /// <summary>The last proof, without its attempts.</summary>
    public CompletedFence? LastFence { get; private set; }

    /// <param name="mayCut">A method that does not begin at once waits until this is true.</param>
    /// <param name="cancellation">Ends the attempt. A command that was sent may still take effect.</param>
    public async Task<string?> SwitchOffAsync(Func<bool> mayCut, CancellationToken cancellation)
    {
        FenceRound round = NewRound(machine.Fencing.Methods);
        FenceStep step;
        while ((step = FenceProcedure.Next(round.Methods, round.Results, [], hasEnded: false)) is FenceStep.Run run)
        {
            await Task.Delay(run.Pause, time, cancellation);
            while (round.Begins(run) && run.Method > 0 && !mayCut())
            {
                await Task.Delay(TurnPoll, time, cancellation);
            }

            ImmutableArray<FenceTarget> owed = OwedIn(round);
            _switchedOff = OwedPower.After(owed, round.Methods, run, outcome: null);
            await round.RunAsync(run, cancellation);
            _switchedOff = OwedPower.After(owed, round.Methods, run, round.Results[^1].Outcome);
            HasStoppedGuest |= round.Results[^1] is { Action: FenceAction.Off, Outcome: FenceOutcome.Done }
                && round.Methods[run.Method].Devices[run.Device].PowerKind == PowerKind.Hypervisor;
        }

        if (step is FenceStep.Conclude proof)
        {
            return Record(round, proof);
        }

        foreach (FenceStep.Run run in FenceProcedure.BeforeRetry(round.Methods, round.Results))
        {
            await round.RunAsync(run, cancellation);
        }

        return step.Reason;
    }

    /// <summary>Succeeds if the peer is off already. It switches nothing.</summary>
    /// <param name="isProof">Its node is then stored as fenced.</param>
    /// <param name="cancellation">Ends the query.</param>
    public async Task<string?> LookAsync(bool isProof, CancellationToken cancellation)
    {
        FenceRound round = NewRound(machine.Fencing.Queryable, isLogged: isProof);
        // No command has shown that the agents work, so each status must be as convincing as after a failed one. Conditions are skipped.
        round.Results = [.. TargetsOf(round).Select(at => new FenceResult(
            at.Method, at.Device, FenceAction.Off,
            round.Methods[at.Method].Devices[at.Device].Proof == FenceProof.None ? FenceOutcome.Done : FenceOutcome.Failed, ""))];
        return await round.VerifyAsync(cancellation) is not { } proof ? "its device does not report it as off"
            : isProof ? Record(round, proof) : null;
    }

    public async Task<string?> SwitchOnAsync(CancellationToken cancellation)
    {
        FenceRound round = NewRound(machine.Fencing.Methods);
        ImmutableArray<FenceTarget> owed = OwedIn(round);
        if (owed.IsEmpty && round.Methods.SelectMany(method => method.Devices).Any(device => device.PowerKind != PowerKind.Plain))
        {
            machine.Log($"not switching {_peer} on, because no device has stopped it. If it is off, {OwedPower.MayResume}");
        }

        string? failure = await round.SwitchOnAsync(owed, cancellation);
        Forget();
        return failure;
    }

    /// <summary>What was seen in one fence must not let a later one switch the peer on.</summary>
    public void Forget() => (_switchedOff, HasStoppedGuest) = ([], false);

    private static IEnumerable<FenceTarget> TargetsOf(FenceRound round) => round.Methods.SelectMany(
        (method, index) => method.Devices.Select((device, position) => new FenceTarget(index, position, device.Name)));

    /// <summary>After a restart of this process, any device may be off.</summary>
    private ImmutableArray<FenceTarget> OwedIn(FenceRound round) => _switchedOff
        ?? [.. TargetsOf(round).Where(
            at => HasStoppedGuest || round.Methods[at.Method].Devices[at.Device].PowerKind != PowerKind.Hypervisor)];

    private FenceRound NewRound(ImmutableArray<FenceMethod> methods, bool isLogged = true) => new(agents, _peer, methods, time)
    {
        Replica = $"pair-{names.Self}",
        Incarnation = machine.PeerIncarnation ?? default,
        Log = isLogged ? text => machine.Log($"fencing {_peer}: {text}") : static _ => { },
    };

    private string? Record(FenceRound round, FenceStep.Conclude proof)
    {
        LastFence = round.Incarnation == default ? null
            : new(_peer, round.Incarnation, proof.Reason, []) { PowerDevices = round.PowerDevicesOf(proof), At = time.GetUtcNow() };
        if (LastFence is not null)
        {
            machine.Record(LastFence with { Attempts = [.. round.Unrecorded.Select(run => run.Attempt)] });
        }

        return null;
    }
}
