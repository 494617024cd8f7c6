namespace Quorate.Contracts.V1;

/// <summary>
/// Live-migrate a service to <see cref="Node"/>, like <c>clusvcadm -M</c>. Requires a resource that supports migration and has no
/// children, such as a <c>vm</c>. The response is <see cref="CommandAnswered"/>.
/// </summary>
public sealed record MigrateService : IServiceCommand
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
