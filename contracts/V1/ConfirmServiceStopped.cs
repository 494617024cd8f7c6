namespace Quorate.Contracts.V1;

/// <summary>
/// Confirm that a service with an unverified stop is not running on <see cref="Node"/>, so that it may start on any node. Check first: if
/// it is still running, shared data can be corrupted. The response is <see cref="CommandAnswered"/>.
/// </summary>
public sealed record ConfirmServiceStopped : IServiceCommand
{
    /// <inheritdoc/>
    public required string RequestId { get; init; }

    /// <inheritdoc/>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <inheritdoc/>
    public required ServiceName Service { get; init; }

    /// <summary>The node with the unverified stop. Any other node is refused.</summary>
    public NodeName? Node { get; init; }
}
