namespace Quorate.Contracts.V1;

/// <summary>
/// Start the service on <see cref="Node"/> or on the best node, like <c>clusvcadm -e</c>. The response is <see cref="CommandAnswered"/>.
/// </summary>
public sealed record EnableService : IServiceCommand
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
