namespace Quorate.Contracts.Views;

/// <summary>The control plane as the responding scheduler sees it.</summary>
public sealed record ControlPlaneView
{
    /// <summary>The quorum replicas that reported in the last hour.</summary>
    public required IReadOnlyList<ComponentView> QuorumReplicas { get; init; }

    /// <summary>The responding scheduler, and those that stored a confirmation in the last hour.</summary>
    public required IReadOnlyList<ComponentView> Schedulers { get; init; }

    /// <summary>The cluster database.</summary>
    public required ComponentView Database { get; init; }

    /// <summary>The configured brokers.</summary>
    public required IReadOnlyList<ComponentView> Brokers { get; init; }

    /// <summary><c>active</c>, <c>inactive</c> or <c>unknown</c>.</summary>
    public required string Failsafe { get; init; }

    /// <summary>The nodes whose leases a majority of quorum replicas is extending.</summary>
    public required IReadOnlyList<NodeName> FailsafeNodes { get; init; }
}
