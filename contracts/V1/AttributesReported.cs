namespace Quorate.Contracts.V1;

/// <summary>An executor's changes of attributes. Its inventories repeat them until <see cref="AttributesChanged"/> confirms them.</summary>
public sealed record AttributesReported
{
    public required NodeName Node { get; init; }

    public required Incarnation Incarnation { get; init; }

    public required AttributeReport Report { get; init; }
}
