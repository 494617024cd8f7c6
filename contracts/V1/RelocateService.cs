namespace Quorate.Contracts.V1;

/// <summary>
/// Move the service to <see cref="Node"/> or the best other node, like <c>clusvcadm -r</c>. If no other node can start it, the service
/// returns to its owner. The response is <see cref="CommandAnswered"/>.
/// </summary>
public sealed record RelocateService : IServiceCommand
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
