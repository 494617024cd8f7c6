namespace Quorate.Contracts.V1;

/// <summary>Identifies a <see cref="PreparedStart"/>.</summary>
public sealed record ReservedEpoch
{
    public required ServiceName Service { get; init; }

    public required long Epoch { get; init; }
}
