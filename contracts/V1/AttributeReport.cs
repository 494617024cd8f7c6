namespace Quorate.Contracts.V1;

/// <summary>The content of an <see cref="AttributesReported"/>. Only a node that can run clones sends it.</summary>
public sealed record AttributeReport
{
    /// <summary>The <see cref="AttributeSnapshot.Version"/> that the node has; null asks for a snapshot in any case.</summary>
    public long? Version { get; init; }

    /// <summary>The <see cref="AttributeSnapshot.Generation"/> that the node has.</summary>
    public long Generation { get; init; }

    /// <summary>All unconfirmed changes, oldest first.</summary>
    public IReadOnlyList<AttributeWrite> Writes { get; init; } = [];

    /// <summary>True in an additional inventory that is sent only for this report.</summary>
    public bool IsAdditional { get; init; }
}
