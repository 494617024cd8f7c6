namespace Quorate.Contracts.V1;

/// <summary>Resources of a service that are active on a node where the cluster has not started them.</summary>
public sealed record StrayCopy
{
    public required ServiceName Service { get; init; }

    public required IReadOnlyList<FoundResource> Resources { get; init; }
}
