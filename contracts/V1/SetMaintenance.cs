namespace Quorate.Contracts.V1;

/// <summary>
/// Turn maintenance mode on or off. In maintenance mode, services keep running without a lease, and failure detection, automatic recovery
/// and automatic fencing are suspended. <see cref="CommandAnswered"/> is sent when all online nodes have confirmed, and lists the offline
/// nodes; otherwise it is sent after 30 s and lists the nodes that did not confirm. Idempotent.
/// </summary>
public sealed record SetMaintenance : ICommand
{
    /// <inheritdoc/>
    public required string RequestId { get; init; }

    /// <inheritdoc/>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>True turns maintenance mode on.</summary>
    public required bool IsOn { get; init; }
}
