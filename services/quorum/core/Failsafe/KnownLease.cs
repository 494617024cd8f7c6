using Quorate.Contracts;
using Quorate.Model.Failsafe;

namespace Quorate.Quorum.Core.Failsafe;

/// <summary>What a replica keeps of a lease row in order to extend the lease without the database (rule S15).</summary>
/// <param name="Node">The lease holder.</param>
/// <param name="Incarnation">Its incarnation.</param>
/// <param name="GrantedIn">The generation in which the quorum of this lease formed.</param>
/// <param name="Ttl">The length of the lease and of each extension.</param>
/// <param name="StopTime">Stop deadline plus watchdog time.</param>
/// <param name="Replicas">The replicas whose majority may extend the lease.</param>
/// <param name="IsOpen">False once this replica must never extend the lease again.</param>
public sealed record KnownLease(
    NodeName Node, Incarnation Incarnation, long GrantedIn, TimeSpan Ttl, TimeSpan StopTime, ReplicaSet Replicas, bool IsOpen)
{
    /// <summary>How long after an extension the node may still run services because of it (rule S7).</summary>
    internal TimeSpan Wait => Ttl + QuorumTiming.MarginFor(Ttl) + StopTime;

    /// <summary>The leases that may still be in use.</summary>
    internal static IEnumerable<KnownLease> In(Reading reading) => reading.Rows
        .Where(row => !row.HasEnded && row.GrantedIn != 0)
        .Select(row => new KnownLease(
            row.Node, row.Incarnation, row.GrantedIn, row.Ttl, row.StopDeadline + row.Watchdog, row.FailsafeReplicas,
            IsExtendable(row, reading.Arbiter)));

    // Closing must be final. Rows are read after the quorum state, so a lease of a quorum that formed in between only appears withdrawn.
    private static bool IsExtendable(LeaseRow row, ArbiterState arbiter) =>
        arbiter.IsTrusted && row.State == LeaseState.Live && (!row.IsWithdrawn(arbiter) || row.GrantedIn > arbiter.FormedAt);
}
