namespace Quorate.Contracts.V1;

/// <summary>
/// An executor asks another to notify its instance of a clone, or to check it. It repeats the message until it gets
/// <see cref="InstanceNotified"/>, for at most the agent's timeouts.
/// </summary>
public sealed record NotifyInstance
{
    /// <summary>The sender.</summary>
    public required NodeName Node { get; init; }

    public required Incarnation Incarnation { get; init; }

    /// <summary>Grows within the sender's incarnation.</summary>
    public required long Sequence { get; init; }

    /// <summary>The name by which the agent knows its resource.</summary>
    public required string Resource { get; init; }

    /// <summary>The agent must see at least this <see cref="AttributeSnapshot.Version"/>.</summary>
    public required long AttributeVersion { get; init; }

    /// <summary>The <c>CRM_meta_notify_*</c> variables without that prefix, as <c>NAME=VALUE</c>. Empty for a check.</summary>
    public IReadOnlyList<string> Variables { get; init; } = [];
}
