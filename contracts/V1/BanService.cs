namespace Quorate.Contracts.V1;

/// <summary>
/// Keep the service off a node, also in a failover. If it runs there, it moves. The response is <see cref="CommandAnswered"/>.
/// </summary>
public sealed record BanService : IServiceCommand
{
    /// <inheritdoc/>
    public required string RequestId { get; init; }

    /// <inheritdoc/>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <inheritdoc/>
    public required ServiceName Service { get; init; }

    /// <summary>The node to keep the service off.</summary>
    public required NodeName Node { get; init; }

    /// <summary>For how long the ban lasts, at least 1. Null bans the node until <see cref="UnbanService"/>.</summary>
    public int? Seconds { get; init; }

    NodeName? IServiceCommand.Node => Node;
}
