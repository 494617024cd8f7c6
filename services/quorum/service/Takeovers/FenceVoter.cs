using Quorate.Contracts;
using Quorate.Hosting.Settings;
using Quorate.Hosting.Timing;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Peers;
using Quorate.Quorum.Core.Takeovers;
using Quorate.Quorum.Service.Configuration;
using Quorate.Quorum.Service.Failsafe;
using Quorate.Quorum.Service.Peers;

namespace Quorate.Quorum.Service.Takeovers;

/// <summary>Votes while a successor waits for a silent owner, and begins the fence in this replica's turn (rule S19).</summary>
internal sealed class FenceVoter(
    EndedIncarnations ends, SilenceWitness witness, VotedFence fence, FailsafeKeeper keeper,
    ActiveConfiguration configuration, ReplicaView view, ReplicaTiming timing, QuorateOptions options, TimeProvider time)
    : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(25);

    private Task _fencing = Task.CompletedTask;
    private Task _changed = Task.CompletedTask;
    private TimeSpan? _majoritySince;

    /// <summary>After an attempt without a proof, the fence is left to the others and to the database for a time.</summary>
    private (Incarnation Incarnation, TimeSpan Until) _paused;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RunAsync(stoppingToken);

    public async Task RunAsync(CancellationToken stoppingToken)
    {
        await new PeriodicLoop(time).RunAsync(ReviewAsync, PauseAsync, stoppingToken);
        await _fencing;
    }

    private Task PauseAsync(CancellationToken cancellation) => ends.Awaited.Length > 0 || witness is not { Ballot: null, Fences: [] }
        ? Task.Delay(Interval, time, cancellation) : _changed.WaitAsync(cancellation);

    private async Task ReviewAsync(CancellationToken cancellation)
    {
        _changed = ends.Changed.Next;
        foreach (PeerReport report in witness.Log.FindRecentReports(witness.Now))
        {
            report.Fences.Where(known => view.Rows.ContainsKey(known.Node)).ToList().ForEach(ends.Add);
        }

        witness.Fences = [.. ends.Unstored];
        if (!_fencing.IsCompleted)
        {
            return;
        }

        await _fencing;
        Ballot? ballot = witness.Ballot = ends.Awaited.Select(row => BallotOn(row.Node)).FirstOrDefault(found => found is not null);
        int? rank = ballot is null ? null : RankOf(ballot);
        _majoritySince = rank is null ? null : _majoritySince ?? witness.Now;
        if (ballot is not null && witness.Now - _majoritySince >= timing.Current.HeartbeatInterval * rank)
        {
            witness.Ballot = ballot with { IsFencing = true };
            _fencing = FenceAsync(ballot, cancellation);
        }
    }

    private async Task FenceAsync(Ballot ballot, CancellationToken cancellation)
    {
        TimeSpan pause = await fence.RunAsync(
            ballot.Node, ballot.Incarnation,
            isWanted: () => BallotOn(ballot.Node) is { } current && current.Incarnation == ballot.Incarnation
                && RankOf(current) is not null,
            cancellation);
        _paused = (ballot.Incarnation, witness.Now + pause);
    }

    /// <summary>A replica of 0.5.0 would claim the same fence in the database.</summary>
    private Ballot? BallotOn(NodeName node)
    {
        (SilenceLog log, TimeSpan now) = (witness.Log, witness.Now);
        return keeper.Id is { } id && !configuration.HasOlderReplica && LeaseOf(node) is { } row && ends.Find(node, row.Incarnation) is null
            && FenceVote.DueAt(row, log, configuration.Current, now) is { } due && due - now <= timing.Current.BeatGap
            ? new(node, row.Incarnation, id, configuration.Current.Digest) { IsCast = now >= due, CanFence = CanFence(row, now) }
            : null;
    }

    /// <summary>A witness classifies no devices. In a pair, quorate-pair fences.</summary>
    private bool CanFence(LeaseRow row, TimeSpan now) => options.PairFenceFile.Length == 0 && row.Node.Value != options.Node
        && view.PowerFencing?.Of(row.Node, configuration.Current) == true && !view.FailingFenceChecks.Contains(row.Node)
        && !(_paused.Incarnation == row.Incarnation && now < _paused.Until);

    private int? RankOf(Ballot own) => LeaseOf(own.Node) is { } row && !witness.Log.FindFenced(witness.Now).Any()
        ? FenceVote.RankOf(
            own, witness.Log.FindRecentReports(witness.Now).Select(peer => peer.Ballot).OfType<Ballot>(), row.FailsafeReplicas)
        : null;

    private LeaseRow? LeaseOf(NodeName node) => witness.Log.LastReading?.Rows.FirstOrDefault(row => row.Node == node);
}
