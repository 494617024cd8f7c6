using Quorate.Model.Configuration;
using Quorate.Model.Failsafe;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Quorum.Core.Takeovers;

/// <summary>Decides when the replicas fence a node without the database (rule S19). Any other case waits for the database.</summary>
/// <remarks>A verified power-off always ends an incarnation. The vote only protects a healthy node, and the quorum.</remarks>
internal static class FenceVote
{
    /// <summary>When this replica votes against the row if the silence lasts; null if it would not.</summary>
    /// <param name="target">From the last reading of <paramref name="log"/>.</param>
    /// <param name="log">What this replica has heard.</param>
    /// <param name="configuration">The active one.</param>
    /// <param name="now">On the log's clock.</param>
    public static TimeSpan? DueAt(LeaseRow target, SilenceLog log, ClusterConfiguration configuration, TimeSpan now)
    {
        if (log.LastReading is not { Arbiter: { MayGrant: true, IsMaintenance: false, IsLocked: false } arbiter } reading
            || target.HasEnded || target.GrantedIn != arbiter.FormedAt
            || reading.Fences.Any(fence => fence.State is FenceState.Wanted or FenceState.Running
                && (fence.Node == target.Node || !HasRejoined(fence, reading)))
            || log.FindFenced(now).Any(node => node != target.Node)
            || FenceVotes.CostsQuorum(target.Node, [], reading.Rows, configuration, arbiter))
        {
            return null;
        }

        // Silence counts only while all other nodes are heard. Otherwise the network or this replica may be at fault.
        TimeSpan?[] since =
        [
            log.LastSignOf(target),
            .. reading.Rows.Where(row => !row.HasEnded && row.Node != target.Node)
                .Select(row => row.State == LeaseState.Live ? log.HeardSince(row, now) : null),
            Silence.ExcusedUntil(target.Node, reading, configuration) ?? TimeSpan.Zero,
        ];
        return since.Contains(null) ? null : since.Max() + Silence.WaitFor(target) + configuration.Fencing.PostFailDelay;
    }

    /// <summary>How many replicas may try before this one; null if it must not fence.</summary>
    /// <param name="own">This replica's ballot.</param>
    /// <param name="others">The recent ballots of the others.</param>
    /// <param name="replicas">The target's replica set, of which a majority must vote.</param>
    public static int? RankOf(Ballot own, IEnumerable<Ballot> others, ReplicaSet replicas)
    {
        Ballot[] cast =
        [
            .. others.Append(own).Where(ballot => ballot.IsCast && replicas.Ids.Contains(ballot.Voter)
                && (ballot.Node, ballot.Incarnation, ballot.Digest) == (own.Node, own.Incarnation, own.Digest)),
        ];
        return own is { IsCast: true, CanFence: true } && ReplicaSet.Of(cast.Select(ballot => ballot.Voter)).IsMajorityOf(replicas)
            ? cast.Count(ballot => ballot.CanFence && string.CompareOrdinal(ballot.Voter, own.Voter) < 0)
            : null;
    }

    /// <summary>Such a fence is over, although its row stays for a time if the fencer has died.</summary>
    private static bool HasRejoined(FenceRow fence, Reading reading) =>
        reading.Rows.Any(row => row.Node == fence.Node && row.Incarnation != fence.Incarnation && row.State == LeaseState.Live);
}
