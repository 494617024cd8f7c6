namespace Quorate.Contracts.V1;

/// <summary>A change that a node repeats until an <see cref="AttributeSnapshot"/> confirms it.</summary>
public sealed record AttributeWrite
{
    /// <summary>Grows within the node's incarnation, from 1.</summary>
    public required long Sequence { get; init; }

    public required NodeAttributeValue Change { get; init; }
}
