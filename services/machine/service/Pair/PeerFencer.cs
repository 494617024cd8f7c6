using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Machine.Core.Pair;
using Quorate.Model.Fencing;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Drivers;

namespace Quorate.Machine.Service.Pair;

/// <summary>Operates the peer's power devices without the database. Each method returns null for success, and otherwise why not.</summary>
internal sealed class PeerFencer(PairNames names, IPairMachine machine, IFenceAgents agents, TimeProvider time)
{
    private static readonly TimeSpan TurnPoll = TimeSpan.FromMilliseconds(100);

    private readonly NodeName _peer = new(names.Peer);
    private ImmutableArray<FenceTarget> _switchedOff = [];

    /// <summary>The last proof, without its attempts.</summary>
    public PairFence? LastFence { get; private set; }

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

            FenceTarget target = new(run.Method, run.Device, round.Methods[run.Method].Devices[run.Device].Name);
            _switchedOff = run.Action == FenceAction.Off && !_switchedOff.Contains(target) ? _switchedOff.Add(target) : _switchedOff;
            await round.RunAsync(run, cancellation);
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

    /// <summary>After a restart of this process, any device may be off.</summary>
    public async Task<string?> SwitchOnAsync(CancellationToken cancellation)
    {
        FenceRound round = NewRound(machine.Fencing.Methods);
        string? failure = await round.SwitchOnAsync(_switchedOff.IsEmpty ? [.. TargetsOf(round)] : _switchedOff, cancellation);
        _switchedOff = [];
        return failure;
    }

    private static IEnumerable<FenceTarget> TargetsOf(FenceRound round) => round.Methods.SelectMany(
        (method, index) => method.Devices.Select((device, position) => new FenceTarget(index, position, device.Name)));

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
