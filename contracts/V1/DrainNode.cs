namespace Quorate.Contracts.V1;

/// <summary>
/// Move all services off a node, and start none there until it is undrained. Persists across restarts. Idempotent. The response is
/// <see cref="CommandAnswered"/>.
/// </summary>
public sealed record DrainNode : ICommand
{
    /// <inheritdoc/>
    public required string RequestId { get; init; }

    /// <inheritdoc/>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The name of the node, as in <c>clusternode/@name</c>.</summary>
    public required NodeName Node { get; init; }

    /// <summary>True to restart a guest on another node if its migration fails. By default it keeps running where it is.</summary>
    public bool? AllowsRestart { get; init; }

    /// <summary>True to drain the node even if a service would stop, or if the cluster could not spare its machine now.</summary>
    public bool? IsForced { get; init; }
}
