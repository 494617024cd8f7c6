namespace Quorate.Contracts.V1;

/// <summary>A query from a scheduler to an executor, which responds with <see cref="NodeInspected"/>.</summary>
public sealed record InspectNode
{
    /// <summary>Repeated in the response. The scheduler resends the query until its timeout of at most 30 s.</summary>
    public required string Id { get; init; }

    /// <summary>Requests the state of this service's resources.</summary>
    public ServiceName? Service { get; init; }

    /// <summary>Also requests the last output of the containers and units of <see cref="Service"/>.</summary>
    public bool? WantsOutput { get; init; }

    /// <summary>Requests a check that the agents, programs and scripts of this configuration are installed.</summary>
    public string? ConfigurationDigest { get; init; }

    /// <summary>Requests the metadata of the OCF agent <c>PROVIDER:TYPE</c>, or with <c>*</c> the names of all.</summary>
    public string? Agent { get; init; }

    /// <summary>Requests the status of the command of the roll with this id.</summary>
    public string? Roll { get; init; }

    /// <summary>Carries a <see cref="SearchForCopies"/> instead of a query.</summary>
    public SearchRequest? Search { get; init; }

    /// <summary>Carries a <see cref="StopCopies"/> instead of a query.</summary>
    public IReadOnlyList<ServiceName>? Strays { get; init; }

    /// <summary>Carries an <see cref="AttributesChanged"/> instead of a query.</summary>
    public AttributeSnapshot? Attributes { get; init; }

    /// <summary>A configuration that is not active yet. Requests the installation check for its <see cref="Resources"/>.</summary>
    public string? ConfigurationText { get; init; }

    /// <summary>The resources of <see cref="ConfigurationText"/> to check.</summary>
    public IReadOnlyList<ResourceCheck>? Resources { get; init; }

    /// <summary>Carries a <see cref="FreezesChanged"/> instead of a query.</summary>
    public IReadOnlyList<ServiceName>? Frozen { get; init; }

    /// <summary>The other part of <see cref="Frozen"/>.</summary>
    public IReadOnlyList<ServiceName>? Unfrozen { get; init; }

    /// <summary>Requests what the services of the configuration with this digest depend on.</summary>
    public string? ComparedDigest { get; init; }

    /// <summary>Requests only the verification of some services. A node of 0.5.0 responds without it.</summary>
    public VerificationRequest? Verification { get; init; }
}
