namespace Quorate.Contracts.V1;

/// <summary>The services of a <see cref="SearchForCopies"/>, which are about to start.</summary>
public sealed record SearchRequest
{
    /// <summary>The configuration that defines the resources to probe.</summary>
    public required string ConfigurationDigest { get; init; }

    public required IReadOnlyList<SearchedService> Services { get; init; }
}
