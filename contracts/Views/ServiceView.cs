namespace Quorate.Contracts.Views;

/// <summary>The status of a service.</summary>
public sealed record ServiceView
{
    public required ServiceName Name { get; init; }

    public required ServiceState State { get; init; }

    public NodeName? Owner { get; init; }

    public NodeName? LastOwner { get; init; }

    public required long Epoch { get; init; }

    /// <summary>Such as <c>frozen</c>, <c>partial</c>, <c>held</c> or <c>parked</c>.</summary>
    public required IReadOnlyList<string> Flags { get; init; }

    public required int Restarts { get; init; }

    public required DateTimeOffset Since { get; init; }

    public required string Reason { get; init; }

    /// <summary>Whether a quorum replica confirms this state.</summary>
    public Freshness? Freshness { get; init; }

    /// <summary>Whether the service runs, which <see cref="State"/> alone does not say.</summary>
    public ServiceHealth? Health { get; init; }

    /// <summary>The reason for <see cref="Health"/>.</summary>
    public string? HealthReason { get; init; }

    /// <summary>The name of the configured clone that the service belongs to, without a type; null for any other service.</summary>
    public string? CloneName { get; init; }

    /// <summary>The service's part in that clone: <c>instance</c> or <c>primary</c>. Null outside a clone.</summary>
    public string? CloneRole { get; init; }

    /// <summary>A <see cref="Contracts.CheckResult"/>; null if it is stopped as planned.</summary>
    public string? CheckResult { get; init; }

    /// <summary>True from a planned stop during the drain of a node until the service passes its checks again.</summary>
    public bool IsDisplaced { get; init; }

    /// <summary>When an interrupted run of a timer's job began; null for none, and once a later run has ended.</summary>
    public DateTimeOffset? InterruptedRunAt { get; init; }

    /// <summary>The node that is prepared to take the service over without the database; null for none.</summary>
    public NodeName? Successor { get; init; }

    /// <summary>Why a started service has no <see cref="Successor"/>; otherwise null.</summary>
    public string? NoSuccessorReason { get; init; }

    /// <summary>The incarnation of the owner. Not serialized.</summary>
    internal Incarnation? OwnerIncarnation { get; init; }

    /// <summary>True from a start that has failed on all nodes until one succeeds. Not serialized.</summary>
    internal bool HasFailedEverywhere { get; init; }

    /// <summary>The standbys on which its verification fails; null for none.</summary>
    internal IReadOnlyList<NodeName>? FailsOn { get; init; }

    /// <summary>True if a copy is known beside that of its owner. Not serialized.</summary>
    internal bool RunsTwice { get; init; }

    /// <summary>True for a primary whose only trouble is that no replica could take over. Not serialized.</summary>
    internal bool LacksReplica { get; init; }

    /// <summary>Whether it should get traffic, by the last state that the scheduler knows; null if it is off. Not serialized.</summary>
    internal bool? IsServing { get; init; }

    /// <summary>Until when it gets no traffic nevertheless, unless it passes its checks; null if that is not so. Not serialized.</summary>
    internal DateTimeOffset? DoubtedUntil { get; init; }
}
