namespace Quorate.Contracts.V1;

/// <summary>The services that an <see cref="InspectNode"/> verifies because they are about to move to the node.</summary>
public sealed record VerificationRequest
{
    public required string ConfigurationDigest { get; init; }

    public required IReadOnlyList<ServiceName> Services { get; init; }
}
