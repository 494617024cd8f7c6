namespace Quorate.Contracts.V1;

/// <summary>
/// Stop the service until it is enabled, like <c>clusvcadm -d</c>. Also clears the <c>failed</c> state. The response is
/// <see cref="CommandAnswered"/>.
/// </summary>
public sealed record DisableService : IServiceCommand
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
