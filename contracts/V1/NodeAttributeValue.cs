namespace Quorate.Contracts.V1;

/// <summary>The value of one attribute of a node or of the cluster, or a change of it.</summary>
public sealed record NodeAttributeValue
{
    /// <summary>Null for an attribute of the whole cluster.</summary>
    public NodeName? Node { get; init; }

    /// <summary>Names that begin with <c>#</c> are Quorate's own.</summary>
    public required string Name { get; init; }

    /// <summary>Null in a change that deletes the attribute.</summary>
    public string? Value { get; init; }

    /// <summary>True if the value ends with the node's incarnation. It hides a permanent value of the same name.</summary>
    public bool UntilReboot { get; init; }
}
