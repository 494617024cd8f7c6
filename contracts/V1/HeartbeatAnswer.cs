namespace Quorate.Contracts.V1;

/// <summary>The quorum service's answer to one <see cref="NodeHeartbeat"/>, to the sender's incarnation queue or as the HTTP response.</summary>
public sealed record HeartbeatAnswer
{
    public required NodeName Node { get; init; }

    public required Incarnation Incarnation { get; init; }

    /// <summary>The sequence of the heartbeat this answers. The lease counts from when that heartbeat was sent.</summary>
    public required long Sequence { get; init; }

    public required HeartbeatVerdict Verdict { get; init; }

    /// <summary>The length of a lease in milliseconds, at least 200, also for one that is only counted as present; 0 when refused.</summary>
    public required long TtlMilliseconds { get; init; }

    /// <summary>When granted, the generation in which quorum formed: a later one without quorum takes the lease back. Else the newest known.</summary>
    public required long Generation { get; init; }

    public required bool IsQuorate { get; init; }

    /// <summary>Why it was refused or only counted as present; empty when granted.</summary>
    public string Reason { get; init; } = "";

    /// <summary>How far the arbiter had counted, for the node to remember (S14).</summary>
    public ArbiterPoint? Arbiter { get; init; }

    /// <summary>The digest of the replica's active configuration.</summary>
    public string? ConfigurationDigest { get; init; }

    /// <summary>True if that configuration gives the node an <c>unfence</c> section.</summary>
    public bool HasUnfencing { get; init; }

    /// <summary>True while a fence agent may be running for any incarnation of the node. The node must not unfence meanwhile.</summary>
    public bool IsBeingFenced { get; init; }

    /// <summary>Which incarnation stands in the way of a refused newcomer, so that its guard can prove that one ended.</summary>
    public Incarnation? Blocking { get; init; }

    /// <summary>True if this incarnation is lost, fenced or has left. The node then begins a new one without a long wait.</summary>
    public bool IsIncarnationOver { get; init; }

    /// <summary>True if this incarnation counts as fenced. Its services may run elsewhere, so the node stops them at once.</summary>
    public bool IsFenced { get; init; }

    /// <summary>What the lease row says that the node does when its lease runs out, this heartbeat counted; null where nothing is stored.</summary>
    public OnLeaseLoss? StoredOnLeaseLoss { get; init; }

    /// <summary>What it is to do from now on; null leaves it as it is.</summary>
    public LeaseLossOrder? LeaseLossOrder { get; init; }

    /// <summary>True if the active configuration has <c>quorumd</c> heuristics, which the node must fetch and run.</summary>
    public bool HasHeuristics { get; init; }

    /// <summary>Over HTTP, the ID of the responding replica; null when it takes no part in failsafe (S15).</summary>
    public string? FailsafeReplica { get; init; }

    /// <summary>The replica set in the lease row, this heartbeat counted; null without a row.</summary>
    public IReadOnlyList<string>? StoredFailsafeReplicas { get; init; }

    /// <summary>Whether the node may start services on an extended lease (S15); null if this replica cannot tell.</summary>
    public bool? ExtensionPermitsStart { get; init; }

    /// <summary>Over HTTP, the nodes from which the replica has missed a heartbeat; null for none.</summary>
    public IReadOnlyList<NodeName>? SilentNodes { get; init; }

    /// <summary>True for an extension by a replica whose database works, where a commit would have changed nothing (S21).</summary>
    public bool IsRoutine { get; init; }
}
