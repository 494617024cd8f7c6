namespace Quorate.Contracts.V1;

/// <summary>The condition of a quorum replica. For display only.</summary>
public sealed record ReplicaStatus
{
    /// <summary>The replica's lease length. It reports up to three times in this period.</summary>
    public required long TtlMilliseconds { get; init; }

    /// <summary>Time since the replica last wrote and read the database; null while that fails or hangs.</summary>
    public long? DatabaseAgeMilliseconds { get; init; }

    /// <summary>This replica's failsafe extensions that are in effect.</summary>
    public required IReadOnlyList<LeaseExtension> Extensions { get; init; }
}
