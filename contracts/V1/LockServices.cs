namespace Quorate.Contracts.V1;

/// <summary>
/// Lock the cluster, like <c>clusvcadm -l</c>. Services can stop, but are not started, recovered or moved until the cluster is unlocked
/// or quorum forms again. Idempotent. The response is <see cref="CommandAnswered"/>.
/// </summary>
public sealed record LockServices : ICommand
{
    /// <inheritdoc/>
    public required string RequestId { get; init; }

    /// <inheritdoc/>
    public DateTimeOffset? ExpiresAt { get; init; }
}
