namespace Quorate.Contracts.V1;

/// <summary>
/// Unlock the cluster and resume deferred starts and recoveries, like <c>clusvcadm -u</c>. Idempotent. The response is
/// <see cref="CommandAnswered"/>.
/// </summary>
public sealed record UnlockServices : ICommand
{
    /// <inheritdoc/>
    public required string RequestId { get; init; }

    /// <inheritdoc/>
    public DateTimeOffset? ExpiresAt { get; init; }
}
