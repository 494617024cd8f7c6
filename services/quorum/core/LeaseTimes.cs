using Quorate.Quorum.Core.Failsafe;

namespace Quorate.Quorum.Core;

/// <summary>The times of a replica. They differ while the nodes change from one lease time to another (rule S4).</summary>
/// <param name="Configured">What new incarnations get, and the others change to.</param>
/// <param name="Shortest">The pace of failure detection: a gap that is harmless for a long lease is not for a short one.</param>
/// <param name="Longest">How long to wait for nodes, and for leases that a restored database has lost (rule S14).</param>
internal sealed record LeaseTimes(QuorumTiming Configured, QuorumTiming Shortest, QuorumTiming Longest)
{
    public static LeaseTimes Of(QuorumTiming timing) => new(timing, timing, timing);

    /// <summary>A stored token that is out of range changes nothing.</summary>
    public TimeSpan TtlOf(TimeSpan? token) =>
        token < QuorumTiming.TtlMin || token > QuorumTiming.TtlMax ? Configured.Ttl : QuorumTiming.ChooseTtl(null, token);

    /// <summary>The times after a reading.</summary>
    public LeaseTimes Next(TimeSpan? token, IEnumerable<LeaseRow> rows, IEnumerable<KnownLease> known)
    {
        TimeSpan ttl = TtlOf(token);
        TimeSpan[] live = [ttl, .. rows.Where(row => row.State == LeaseState.Live).Select(row => row.Ttl)];
        return new(
            QuorumTiming.For(ttl), QuorumTiming.For(live.Min()), QuorumTiming.For(live.Concat(known.Select(lease => lease.Ttl)).Max()));
    }
}
