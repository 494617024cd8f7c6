namespace Quorate.Contracts.V1;

/// <summary>
/// How far a quorum replica has seen the arbiter's own count go; published by each replica up to three times per ttl,
/// and for a <see cref="RequestMembership"/>. If the database is
/// behind what any replica saw, it was restored or failed over badly, and quorum dissolves (rule S14). Schedulers keep the newest of each
/// replica for <c>quorate arbiter status</c>, and decide nothing from a database that quorum has not looked at. Safe to lose, repeat or delay.
/// </summary>
public sealed record ArbiterSeen
{
    public required string Replica { get; init; }

    /// <summary>A number of another era is not compared.</summary>
    public required int Era { get; init; }

    public required long Sequence { get; init; }

    public required long Generation { get; init; }

    /// <summary>How far the database itself counts now.</summary>
    public ArbiterPoint? Stored { get; init; }

    /// <summary>False from the moment the database was seen to have gone back until an operator accepts it.</summary>
    public bool IsTrusted { get; init; } = true;

    /// <summary>Of the request that this answers by a look that began after it came; empty when nobody asked.</summary>
    public string Look { get; init; } = "";

    /// <summary>The duration of the fastest of the replica's last commits.</summary>
    public long CommitMilliseconds { get; init; }

    /// <summary>True if even that commit took too long to renew a lease.</summary>
    public bool IsTooSlowForLeases { get; init; }

    /// <summary>The replica's condition; null in the response to a request.</summary>
    public ReplicaStatus? Status { get; init; }

    /// <summary>Set in an additional report after a requested check of the fence devices.</summary>
    public FenceCheckReport? FenceCheck { get; init; }

    /// <summary>True if commits succeed, and every live node reports <see cref="NodeHeartbeat.StartsOnExtension"/>.</summary>
    public bool AllNodesStartOnExtension { get; init; }
}
