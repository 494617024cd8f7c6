using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Fencing;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Core.Pair;
using Quorate.Quorum.Service.Fencing;

namespace Quorate.Quorum.Service.Pair;

/// <summary>One attempt of a server to switch its peer off and on again, without the database.</summary>
internal sealed class PeerFencer(PairNames names, IPairMachine machine, IFenceAgents agents, TimeProvider time)
{
    private readonly NodeName _peer = new(names.Peer);
    private readonly ImmutableArray<FenceMethod> _methods = machine.Fencing.Methods;
    private readonly Incarnation? _incarnation = machine.PeerIncarnation;
    private readonly FenceStepRunner _steps = new(agents, $"pair-{names.Self}", time);
    private readonly List<FenceAttempted> _attempts = [];
    private ImmutableArray<FenceTarget> _switchedOff = [];

    /// <summary>Null if the peer is verified to be off; otherwise why not.</summary>
    public async Task<string?> SwitchOffAsync(CancellationToken cancellation)
    {
        FenceStep last = await RunAsync(hasEnded: false, cancellation);
        if (last is FenceStep.Conclude && _incarnation is { } incarnation)
        {
            machine.Record(new(_peer, incarnation, last.Reason, [.. _attempts]));
        }

        return last is FenceStep.Conclude ? null : last.Reason;
    }

    public async Task SwitchOnAsync(CancellationToken cancellation)
    {
        if (await RunAsync(hasEnded: true, cancellation) is FenceStep.StaysOff failure)
        {
            machine.Log($"cannot switch {_peer} on again; switch it on by hand: {failure.Reason}");
        }
    }

    private async Task<FenceStep> RunAsync(bool hasEnded, CancellationToken cancellation)
    {
        for (ImmutableArray<FenceResult> results = []; ;)
        {
            FenceStep step = FenceProcedure.Next(_methods, results, _switchedOff, hasEnded);
            if (step is not FenceStep.Run run)
            {
                return step;
            }

            await Task.Delay(run.Pause, time, cancellation);
            cancellation.ThrowIfCancellationRequested();
            results = results.Add(await RunAgentAsync(run, cancellation));
            machine.Log($"fencing {_peer}: {FenceProcedure.Describe(_methods, results[^1])}");
        }
    }

    private async Task<FenceResult> RunAgentAsync(FenceStep.Run run, CancellationToken cancellation)
    {
        FenceDevice device = _methods[run.Method].Devices[run.Device];
        _switchedOff = run.Action == FenceAction.Off ? _switchedOff.Add(new(run.Method, run.Device, device.Name)) : _switchedOff;
        (FenceResult result, FenceAttempted attempt) =
            await _steps.RunAsync(_peer, _incarnation ?? default, round: 1, _methods, run, cancellation);
        _attempts.Add(attempt);
        return result;
    }
}
