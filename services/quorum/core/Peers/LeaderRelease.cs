using System.Collections.Immutable;

namespace Quorate.Quorum.Core.Peers;

/// <summary>The etcd transaction that deletes the leader key of a silent primary before it expires (rule S16).</summary>
/// <param name="Unchanged">The transaction applies only if these keys still have these revisions.</param>
/// <param name="Sync">
/// The value of the sync key, which is written again unchanged. The new revision fails a change that the former leader has under way; that
/// change could drop the standby which is about to be promoted, and let the former leader commit without it.
/// </param>
internal sealed record LeaderRelease(ImmutableSortedDictionary<string, long> Unchanged, string Sync)
{
    /// <summary>The least time between two releases.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private const int SilentHeartbeats = 2;

    /// <summary>The silence includes the pause between two probes, which does not shrink with the lease.</summary>
    private const int SilentMillisecondsMin = 1_200;

    private static readonly ImmutableArray<string> Compared =
        [PatroniKeys.LeaderKey, PatroniKeys.SyncKey, PatroniKeys.ConfigKey, PatroniKeys.ReleasedKey];

    /// <summary>True when this replica and another one have had no response from the same primary for two heartbeat intervals.</summary>
    public static bool IsDue(PrimarySilence own, IEnumerable<PeerReport> peers, QuorumTiming timing)
    {
        double needed = Math.Max((timing.HeartbeatInterval * SilentHeartbeats).TotalMilliseconds, SilentMillisecondsMin);
        return own.Milliseconds >= needed
            && peers.Any(peer => peer.Primary is { } other && IsSame(other.Address, own.Address) && other.Milliseconds >= needed);
    }

    /// <summary>The transaction, or why there is none. Both are null if the key is no longer that primary's.</summary>
    /// <param name="keys">As read; they may be out of date.</param>
    /// <param name="address">Of the silent primary.</param>
    /// <param name="servers">The number of database servers.</param>
    public static (LeaderRelease? Release, string? Obstacle) Decide(PatroniKeys keys, string address, int servers)
    {
        if (keys.Leader is not { } leader || !IsSame(keys.LeaderAddress, address))
        {
            return (null, null);
        }

        // Patroni does not check the sync key again between its election and its promotion. A standby that was dropped since an
        // earlier release may still be in that election.
        bool hasAllStandbys = IsSame(keys.SyncLeader, leader) && keys.Synchronous.Length >= Math.Max(1, servers - 1)
            && !keys.Members.Except([leader, .. keys.Synchronous], StringComparer.OrdinalIgnoreCase).Any();
        string? obstacle = keys.IsPaused ? "Patroni is paused"
            : !keys.IsSynchronous ? "Patroni's synchronous_mode is not true"
            : !hasAllStandbys ? "not every standby is synchronous"
            : keys.RevisionOf(PatroniKeys.ReleasedKey) != 0 ? $"it was deleted less than {Interval.TotalSeconds} s ago"
            : null;
        return obstacle is not null
            ? (null, obstacle)
            : (new(Compared.ToImmutableSortedDictionary(key => key, keys.RevisionOf), keys.All[PatroniKeys.SyncKey].Value), null);
    }

    private static bool IsSame(string? left, string right) => string.Equals(left, right, StringComparison.OrdinalIgnoreCase);
}
