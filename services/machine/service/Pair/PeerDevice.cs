using Quorate.Machine.Core.Pair;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Machine.Service.Pair;

/// <summary>Runs one job at a time on the peer's power device, beside the <see cref="PairLoop"/>, which alone calls it.</summary>
internal sealed class PeerDevice(PeerFencer fencer, IPairMachine machine, TimeProvider time)
{
    /// <summary>Between two queries. Also before the peer is switched on, so that its node is stored as fenced by then.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);

    private (Purpose Purpose, Task<string?> Result, CancellationTokenSource Stop)? _job;
    private long? _lookedAt;
    private long _fencedAt = time.GetTimestamp();

    private enum Purpose
    {
        Fence,
        Look,
        SwitchOn,
    }

    public CompletedFence? LastFence => fencer.LastFence;

    public bool IsBusy => _job is { Result.IsCompleted: false };

    /// <param name="mayCut">Null to accept only a peer that is off already.</param>
    /// <param name="cancellation">Ends the attempt.</param>
    public async Task BeginFenceAsync(Func<bool>? mayCut, CancellationToken cancellation)
    {
        await EndAsync();
        Begin(
            Purpose.Fence, stop => mayCut is null ? fencer.LookAsync(isProof: true, stop) : fencer.SwitchOffAsync(mayCut, stop),
            cancellation);
    }

    /// <summary>Between fences, asks whether the peer is off or switches it on. Returns the situation with the results.</summary>
    public async Task<PairSituation> ReviewAsync(PairSituation now, CancellationToken cancellation)
    {
        if (_job is null && !now.State.OwesPower)
        {
            fencer.Forget();
        }

        now = now with { State = now.State with { HasStoppedGuest = fencer.HasStoppedGuest } };
        if (_job is { Purpose: Purpose.Look } && !(IsBusy && now.AwaitsPeer))
        {
            _lookedAt = time.GetTimestamp();
            return now with { IsPeerOff = await EndAsync() is null && now.AwaitsPeer };
        }

        if (_job is { Purpose: Purpose.SwitchOn } && !IsBusy)
        {
            if (await EndAsync() is { } failure)
            {
                machine.Log($"cannot switch {now.Names.Peer} on again; switch it on by hand: {failure}");
            }

            return now with { State = now.State with { OwesPower = false } };
        }

        if (_job is null && PeerPowerRules.ShouldLook(now) && !(_lookedAt is { } last && time.GetElapsedTime(last) < Pause))
        {
            Begin(Purpose.Look, stop => fencer.LookAsync(isProof: false, stop), cancellation);
        }
        else if (_job is null && PeerPowerRules.ShouldSwitchOn(now) && time.GetElapsedTime(_fencedAt) >= Pause)
        {
            Begin(Purpose.SwitchOn, fencer.SwitchOnAsync, cancellation);
        }

        return now with { IsPeerOff = now.IsPeerOff && now.AwaitsPeer };
    }

    /// <summary>Ends an agent that still runs. Returns null if the job had succeeded.</summary>
    public async Task<string?> EndAsync()
    {
        if (_job is not { } job)
        {
            return "no agent ran";
        }

        (_job, _fencedAt) = (null, job.Purpose == Purpose.Fence ? time.GetTimestamp() : _fencedAt);
        using CancellationTokenSource stop = job.Stop;
        stop.Cancel();
        try
        {
            return await job.Result;
        }
        catch (OperationCanceledException)
        {
            return "the attempt was cancelled";
        }
    }

    private void Begin(Purpose purpose, Func<CancellationToken, Task<string?>> run, CancellationToken cancellation)
    {
        CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        _job = (purpose, run(stop.Token), stop);
    }
}
