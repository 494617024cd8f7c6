namespace Quorate.Contracts.V1;

/// <summary>Asks a node whether it runs services that are about to start. Part of <see cref="InspectNode"/>; repeated if lost.</summary>
public sealed record SearchRequest
{
    /// <summary>The configuration that defines the resources to probe.</summary>
    public required string ConfigurationDigest { get; init; }

    public required IReadOnlyList<SearchedService> Services { get; init; }
}
