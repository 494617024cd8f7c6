namespace Quorate.Quorum.Core;

/// <summary>How often a replica reads the database. With short leases, ticks are much of the cost of an idle cluster.</summary>
public static class TickRate
{
    private static readonly TimeSpan IdleMax = TimeSpan.FromSeconds(1);

    /// <summary>A slow tick must have this much room before it counts as a gap and restarts failure detection (rule S2).</summary>
    private static readonly TimeSpan SlackMin = TimeSpan.FromMilliseconds(750);

    /// <summary>
    /// The longest pause before the next tick. It exceeds <see cref="QuorumTiming.TickInterval"/> only while this replica sees every node
    /// renew on time. Silence then counts from the renewal itself, so the longer pause delays no failover.
    /// </summary>
    public static TimeSpan IntervalAfter(Reading reading, QuorumTiming timing)
    {
        TimeSpan idle = timing.BeatGap - SlackMin < IdleMax ? timing.BeatGap - SlackMin : IdleMax;
        return IsIdle(reading, timing) && idle > timing.TickInterval ? idle : timing.TickInterval;
    }

    /// <summary>True if the cluster is quorate, nothing is being fenced, and this replica has just renewed every node.</summary>
    internal static bool IsIdle(Reading reading, QuorumTiming timing)
    {
        return reading is { Arbiter.MayGrant: true, Fences.IsEmpty: true } && reading.Rows.All(row => row.HasEnded || RenewsOnTime(row));

        bool RenewsOnTime(LeaseRow row) => row.State == LeaseState.Live && row.GrantedSequence == row.Sequence
            && reading.RenewedAt.TryGetValue(Fact.Silent(row), out TimeSpan renewed)
            && reading.EndedAt - renewed <= timing.HeartbeatInterval + timing.TickInterval;
    }
}
