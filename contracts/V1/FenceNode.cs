namespace Quorate.Contracts.V1;

/// <summary>
/// Fence one incarnation of a node with its fence devices. Sent by an operator, or by the scheduler after a failed stop.
/// <see cref="CommandAnswered"/> reports whether the command was accepted; <see cref="FenceAttempted"/> and
/// <see cref="MembershipChanged"/> report the outcome. Repeating the command while fencing is in progress has no effect.
/// </summary>
public sealed record FenceNode : ICommand
{
    /// <inheritdoc/>
    public required string RequestId { get; init; }

    /// <inheritdoc/>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The name of the node, as in <c>clusternode/@name</c>.</summary>
    public required NodeName Node { get; init; }

    /// <summary>The incarnation to fence; by default, the current one when the command arrives.</summary>
    public Incarnation? Incarnation { get; init; }

    /// <summary>The reason to record in the history.</summary>
    public string Reason { get; init => field = value ?? ""; } = ""; // null comes from programs that write every field

    /// <summary>True to fence even if the database or the quorum depends on the node, or another server is being fenced.</summary>
    public bool? IsForced { get; init; }

    /// <summary>
    /// True to test the node's devices, also a refuted one. The sender must have seen that the node runs no service. It has no effect
    /// on a node that is not drained.
    /// </summary>
    public bool? IsDrill { get; init; }
}
