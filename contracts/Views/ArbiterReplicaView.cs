using Quorate.Contracts.V1;

namespace Quorate.Contracts.Views;

/// <summary>One quorum replica's report on the database.</summary>
public sealed record ArbiterReplicaView
{
    public required string Replica { get; init; }

    public required bool IsTrusted { get; init; }

    /// <summary>The position stored in the database.</summary>
    public ArbiterPoint? Stored { get; init; }

    /// <summary>The highest position that this replica, its peers or any node has observed.</summary>
    public required ArbiterPoint Highest { get; init; }

    /// <summary>The time of the report, by the scheduler's clock.</summary>
    public required DateTimeOffset SeenAt { get; init; }
}
