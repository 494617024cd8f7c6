namespace Quorate.Contracts.V1;

/// <summary>
/// Confirm that a lost node is powered off. Check first: if it is still running, shared data can be corrupted. Refused if another
/// incarnation of the node has joined. The response is <see cref="CommandAnswered"/>.
/// </summary>
public sealed record AcknowledgeFence : ICommand
{
    /// <inheritdoc/>
    public required string RequestId { get; init; }

    /// <inheritdoc/>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The name of the node, as in <c>clusternode/@name</c>.</summary>
    public required NodeName Node { get; init; }

    /// <summary>The lost incarnation, from <c>quorate status --json</c>. The command is refused without it.</summary>
    public Incarnation? Incarnation { get; init; }
}
