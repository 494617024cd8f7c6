namespace Quorate.Contracts.V1;

/// <summary>
/// Resume management of the service, like <c>clusvcadm -U</c>. If its owner failed while it was frozen, the service starts on the best
/// node. The response is <see cref="CommandAnswered"/>.
/// </summary>
public sealed record UnfreezeService : IServiceCommand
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
