namespace Quorate.Contracts.V1;

/// <summary>
/// Suspend recovery, relocation and stopping of the service until it is unfrozen, like <c>clusvcadm -Z</c>. The response is
/// <see cref="CommandAnswered"/>.
/// </summary>
public sealed record FreezeService : IServiceCommand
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
