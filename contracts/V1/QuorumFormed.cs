namespace Quorate.Contracts.V1;

/// <summary>The cluster gained quorum. Published once, for the generation in which quorum formed.</summary>
public sealed record QuorumFormed : IEvent
{
    public required long Generation { get; init; }
}
