namespace Quorate.Contracts.V1;

/// <summary>Tells an executor which services it must not restart. Its inventory reveals a lost message.</summary>
public sealed record FreezesChanged
{
    public required IReadOnlyList<ServiceName> Frozen { get; init; }

    public required IReadOnlyList<ServiceName> Unfrozen { get; init; }
}
