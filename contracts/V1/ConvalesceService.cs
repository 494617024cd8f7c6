namespace Quorate.Contracts.V1;

/// <summary>
/// Restart the failed non-critical resources of a running service, like <c>clusvcadm -c</c>. The response is
/// <see cref="CommandAnswered"/>.
/// </summary>
public sealed record ConvalesceService : IServiceCommand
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
