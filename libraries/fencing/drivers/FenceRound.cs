using System.Collections.Immutable;
using System.Text.Json;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Fencing;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Quorum.Drivers;

/// <summary>Runs the agents of one round of a <see cref="FenceProcedure"/>, and keeps their results. It needs no database.</summary>
/// <param name="agents">Run the devices.</param>
/// <param name="node">The target.</param>
/// <param name="methods">Its methods.</param>
/// <param name="time">The clock.</param>
internal sealed class FenceRound(IFenceAgents agents, NodeName node, ImmutableArray<FenceMethod> methods, TimeProvider time)
{
    /// <summary>The name under which the fence log shows the steps.</summary>
    public required string Replica { get; init; }

    public required Incarnation Incarnation { get; init; }

    /// <summary>Receives each result in words.</summary>
    public required Action<string> Log { get; init; }

    public int Number { get; init; } = 1;

    public ImmutableArray<FenceMethod> Methods => methods;

    public ImmutableArray<FenceResult> Results { get; set; } = [];

    /// <summary>The runs that are not yet in the fence log.</summary>
    public Queue<(FenceAttempted Attempt, FenceResult Result)> Unrecorded { get; private init; } = [];

    /// <summary>The following round, which takes over the runs that are not yet in the fence log.</summary>
    public FenceRound Next() => new(agents, node, methods, time)
    {
        Replica = Replica, Incarnation = Incarnation, Log = Log, Number = Number + 1, Unrecorded = Unrecorded,
    };

    /// <summary>True for the step with which a method begins to cut the node off.</summary>
    public bool Begins(FenceStep.Run run) => run.Action is FenceAction.Off or FenceAction.Reboot
        && methods[run.Method].Devices[run.Device].Proof != FenceProof.None
        && methods[run.Method].Devices.Take(run.Device).All(device => device.Proof == FenceProof.None);

    /// <summary>Runs the <c>status</c> steps that are next. Returns the proof if they complete a method.</summary>
    public async Task<FenceStep.Conclude?> VerifyAsync(CancellationToken cancellation)
    {
        FenceStep step;
        while ((step = FenceProcedure.Next(methods, Results, [], hasEnded: false)) is FenceStep.Run { Action: FenceAction.Status } run)
        {
            await RunAsync(run, cancellation);
        }

        return step as FenceStep.Conclude;
    }

    /// <summary>The names of the devices by which, according to the proof, the machine has no power.</summary>
    public string[] PowerDevicesOf(FenceStep.Conclude proof) =>
        [.. methods[proof.Method].Devices.Where(device => device is { CutsPower: true, Proof: not FenceProof.None })
            .Select(device => device.Name).Distinct()];

    /// <summary>Returns why a device stays off; null if all are on.</summary>
    public async Task<string?> SwitchOnAsync(ImmutableArray<FenceTarget> switchedOff, CancellationToken cancellation)
    {
        FenceStep step;
        while ((step = FenceProcedure.Next(methods, Results, switchedOff, hasEnded: true)) is FenceStep.Run run)
        {
            await Task.Delay(run.Pause, time, cancellation);
            await RunAsync(run, cancellation);
        }

        return step is FenceStep.StaysOff ? step.Reason : null;
    }

    public async Task<FenceAttempted> RunAsync(FenceStep.Run run, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        FenceDevice device = methods[run.Method].Devices[run.Device];
        (DateTimeOffset at, long began) = (time.GetUtcNow(), time.GetTimestamp());
        (FenceOutcome outcome, string detail) = await agents.RunAsync(node, device, run.Action, cancellation);
        Results = Results.Add(FenceReply.After(Results, new(run.Method, run.Device, run.Action, outcome, detail)));
        FenceResult logged = Results[^1] is { Outcome: FenceOutcome.Unconfirmed } bare
            ? bare with { Outcome = FenceOutcome.Failed } : Results[^1];
        FenceAttempted attempt = new()
        {
            Node = node,
            Incarnation = Incarnation,
            Round = Number,
            Method = methods[run.Method].Name,
            Device = device.Name,
            Agent = device.Agent,
            Action = FenceProcedure.Text(run.Action),
            Outcome = JsonNamingPolicy.CamelCase.ConvertName(logged.Outcome.ToString()),
            Detail = logged.Detail,
            At = at,
            DurationMilliseconds = (long)time.GetElapsedTime(began).TotalMilliseconds,
            Replica = Replica,
        };
        Unrecorded.Enqueue((attempt, logged));
        Log(FenceProcedure.Describe(methods, logged));
        return attempt;
    }
}
