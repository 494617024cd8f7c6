namespace Quorate.Contracts.V1;

/// <summary>An executor's response to <see cref="NotifyInstance"/>, when its agent has ended.</summary>
public sealed record InstanceNotified
{
    /// <summary>The node that responds.</summary>
    public required NodeName Node { get; init; }

    /// <summary>Repeats <see cref="NotifyInstance.Sequence"/>.</summary>
    public required long Sequence { get; init; }

    /// <summary>The <see cref="AttributeSnapshot.Version"/> that has what the agent wrote.</summary>
    public required long AttributeVersion { get; init; }
}
