namespace Quorate.Contracts.V1;

/// <summary>The current attributes, from a scheduler to an executor that sends <see cref="AttributesReported"/>.</summary>
public sealed record AttributesChanged
{
    public required AttributeSnapshot Snapshot { get; init; }
}
