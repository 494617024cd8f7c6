using System.Text.Json.Serialization;

namespace Quorate.Contracts.Views;

/// <summary>The cluster at a glance.</summary>
public sealed record ClusterView
{
    public required string Name { get; init; }

    public required bool IsQuorate { get; init; }

    public required long Generation { get; init; }

    public required int Votes { get; init; }

    public required int VotesNeeded { get; init; }

    /// <summary>True in maintenance mode, which suspends automatic recovery, relocation and fencing.</summary>
    public bool IsMaintenance { get; init; }

    /// <summary>True while the cluster is locked, so that no service starts.</summary>
    public bool IsLocked { get; init; }

    public required int ConfigurationVersion { get; init; }

    public required string ConfigurationDigest { get; init; }

    public required IReadOnlyList<NodeView> Nodes { get; init; }

    public required IReadOnlyList<ServiceView> Services { get; init; }

    /// <summary>Current conditions that need an operator's attention; omitted if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<WarningView>? Warnings { get; init; }

    /// <summary>Whether a quorum replica confirms this state.</summary>
    public Freshness? Freshness { get; init; }

    /// <summary>When a quorum replica last confirmed the state, by the database server's clock; null if none has.</summary>
    public DateTimeOffset? ConfirmedAt { get; init; }

    /// <summary>Replicas, database and brokers; only for <c>GET /api/status</c> and <c>includeControlPlane</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ControlPlaneView? ControlPlane { get; init; }

    /// <summary>All problems and notes, with causes before their effects; only together with <see cref="ControlPlane"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<FindingView>? Findings { get; init; }

    /// <summary>The keys of the findings about planned work that has taken too long. Not serialized.</summary>
    internal IReadOnlySet<string>? OverdueWork { get; init; }

    /// <summary>Set only for an examination.</summary>
    internal bool IsRolling { get; init; }
}
