namespace Quorate.Contracts.V1;

/// <summary>All attributes, and the membership, as a node's agents see them.</summary>
public sealed record AttributeSnapshot
{
    /// <summary>Grows with every change of an attribute.</summary>
    public required long Version { get; init; }

    /// <summary>The generation of the membership.</summary>
    public required long Generation { get; init; }

    /// <summary>The configured nodes, by name.</summary>
    public required IReadOnlyList<MemberNode> Nodes { get; init; }

    public required IReadOnlyList<NodeAttributeValue> Attributes { get; init; }
}
