namespace Quorate.Contracts.Views;

/// <summary>Whether the quorum replicas have detected a loss of committed data in the database.</summary>
public sealed record ArbiterView
{
    /// <summary>False if any replica recently reported data loss; null if there is no recent report.</summary>
    public required bool? IsTrusted { get; init; }

    /// <summary>Sorted by name.</summary>
    public required IReadOnlyList<ArbiterReplicaView> Replicas { get; init; }
}
