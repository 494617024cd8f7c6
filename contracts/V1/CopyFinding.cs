namespace Quorate.Contracts.V1;

/// <summary>What one node runs of a service. Part of <see cref="CopiesSearched"/>.</summary>
public sealed record CopyFinding
{
    public required ServiceName Service { get; init; }

    /// <summary>Repeats <see cref="SearchedService.Epoch"/>.</summary>
    public required long Epoch { get; init; }

    /// <summary>The active resources, without those that several nodes or services may use at once.</summary>
    public IReadOnlyList<FoundResource> Running { get; init; } = [];

    /// <summary>True if something runs and nothing is missing.</summary>
    public bool IsComplete { get; init; }

    /// <summary>True if the cluster has started the service on this node and has not verified a stop since.</summary>
    public bool IsJournaled { get; init; }

    /// <summary>Why the node cannot tell, or why its copy is in an unknown state; null for a definite result.</summary>
    public string? Problem { get; init; }
}
