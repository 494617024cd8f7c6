using Quorate.Model.Failsafe;

namespace Quorate.Executor.Core.Leases;

/// <summary>The replica sets that the lease row of this incarnation may hold. An extension needs a majority of both (rule S15).</summary>
/// <param name="Current">The set that heartbeats name.</param>
/// <param name="Previous">The set before it, until a grant confirms <paramref name="Current"/>; from then on the same set.</param>
public sealed record FailsafePromise(ReplicaSet Current, ReplicaSet Previous)
{
    /// <summary>True when no change is in progress.</summary>
    public bool IsConfirmed => Current == Previous;

    /// <summary>True when these replicas together may extend the lease.</summary>
    public bool IsSatisfiedBy(ReplicaSet extending) => extending.IsMajorityOf(Current) && extending.IsMajorityOf(Previous);
}
