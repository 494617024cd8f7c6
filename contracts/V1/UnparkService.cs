namespace Quorate.Contracts.V1;

/// <summary>
/// Resume management of a service that was quarantined after an internal error (flag <c>parked</c>). Check first where the service runs.
/// Idempotent. The response is <see cref="CommandAnswered"/>.
/// </summary>
public sealed record UnparkService : IServiceCommand
{
    /// <inheritdoc/>
    public required string RequestId { get; init; }

    /// <inheritdoc/>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <inheritdoc/>
    public required ServiceName Service { get; init; }

    /// <inheritdoc/>
    public NodeName? Node { get; init; }
}
