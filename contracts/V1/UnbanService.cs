namespace Quorate.Contracts.V1;

/// <summary>Let the service run on a banned node again. The response is <see cref="CommandAnswered"/>.</summary>
public sealed record UnbanService : IServiceCommand
{
    /// <inheritdoc/>
    public required string RequestId { get; init; }

    /// <inheritdoc/>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <inheritdoc/>
    public required ServiceName Service { get; init; }

    /// <summary>The node whose ban ends.</summary>
    public required NodeName Node { get; init; }

    NodeName? IServiceCommand.Node => Node;
}
