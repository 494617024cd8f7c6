namespace Quorate.Contracts.Views;

/// <summary>The effect that an edited configuration would have.</summary>
public sealed record ConfigurationPreview
{
    /// <summary>The version that the edit would get; the active version if it is unchanged or refused.</summary>
    public required int Version { get; init; }

    /// <summary>True if the text equals the active one, except for <c>config_version</c>.</summary>
    public bool IsUnchanged { get; init; }

    /// <summary>True if the base version is no longer active.</summary>
    public bool IsConflict { get; init; }

    /// <summary>Why the edit would be refused; null if it would be applied.</summary>
    public string? Refusal { get; init; }

    /// <summary>Why the edit would be refused unless it is forced; otherwise null.</summary>
    public string? ForceReason { get; init; }

    /// <summary>At most 500, errors first.</summary>
    public IReadOnlyList<ConfigurationFindingView> Findings { get; init; } = [];

    /// <summary>The operations of all services in <see cref="Simulation"/>.</summary>
    public IReadOnlyList<ResourceOperationView> Operations { get; init; } = [];

    /// <summary>Null if the edit would be refused, or no membership is known yet.</summary>
    public SimulationView? Simulation { get; init; }
}
