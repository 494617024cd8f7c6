namespace Quorate.Contracts.V1;

/// <summary>The response to <see cref="InspectNode"/>. Parts that were not requested are null.</summary>
public sealed record NodeInspection
{
    public required string Id { get; init; }

    /// <summary>True if the guard resets the node when it cannot stop the services in time.</summary>
    public bool IsSelfFencing { get; init; }

    public bool HasWatchdog { get; init; }

    public IReadOnlyList<ResourceStatus>? Resources { get; init; }

    /// <summary>The last output of each resource that has containers or is a unit.</summary>
    public IReadOnlyList<AgentRun>? Output { get; init; }

    /// <summary>The response to <see cref="InspectNode.Roll"/>.</summary>
    public RollCommandStatus? RollCommand { get; init; }

    public IReadOnlyList<InstallationProblem>? Problems { get; init; }

    /// <summary>Copies that the cluster has not started. Reported with <see cref="Problems"/>.</summary>
    public IReadOnlyList<StrayCopy>? Strays { get; init; }

    /// <summary>The number of services for which the search for <see cref="Strays"/> has no definite result.</summary>
    public int UncheckedServices { get; init; }

    /// <summary>Those of the requested OCF agents that are installed.</summary>
    public IReadOnlyList<string>? Agents { get; init; }

    /// <summary>The output of the requested agent's <c>meta-data</c> action.</summary>
    public string? AgentMetadata { get; init; }

    /// <summary>Why some resources were not checked; null if all were.</summary>
    public string? Incomplete { get; init; }

    /// <summary>What else can start the services on this node. Reported with <see cref="Problems"/>.</summary>
    public IReadOnlyList<ExternalStarter>? Starters { get; init; }

    /// <summary>Why <see cref="Starters"/> may be incomplete; null if every resource was checked.</summary>
    public string? StartersIncomplete { get; init; }

    /// <summary>The units that systemd would stop before the node hands over its services.</summary>
    public IReadOnlyList<ExternalStarter>? ShutdownConflicts { get; init; }

    /// <summary>Of this node and of the witness. Reported with <see cref="Problems"/>; null from 0.5.0.</summary>
    public IReadOnlyList<BlockedConnection>? BlockedConnections { get; init; }

    /// <summary>The node's time of day when it began the checks; null from 0.5.0.</summary>
    public DateTimeOffset? Clock { get; init; }

    /// <summary>How many resources the node is still checking for the first time. A later inspection has their results.</summary>
    public int? DeferredResources { get; init; }

    /// <summary>The response to <see cref="InspectNode.ComparedDigest"/>; null from 0.5.0.</summary>
    public IReadOnlyList<DependencyDigest>? Dependencies { get; init; }

    /// <summary>Why <see cref="Dependencies"/> is null although it was requested.</summary>
    public string? DependenciesIncomplete { get; init; }

    /// <summary>Of the resources that have a command and do not run here. Reported with <see cref="Problems"/>; null from 0.5.0.</summary>
    public IReadOnlyList<ResourceVerification>? Verifications { get; init; }

    /// <summary>The services of <see cref="InspectNode.Verification"/>; null if <see cref="Verifications"/> covers all.</summary>
    public IReadOnlyList<ServiceName>? VerifiedServices { get; init; }

    /// <summary>Reported with <see cref="Verifications"/>, also for the services that run here.</summary>
    public IReadOnlyList<PlainUnit>? PlainUnits { get; init; }
}
