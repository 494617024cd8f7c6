namespace Quorate.Contracts.V1;

/// <summary>One node in <see cref="MembershipChanged"/>.</summary>
public sealed record MemberNode
{
    public required NodeName Name { get; init; }

    /// <summary><c>clusternode/@nodeid</c>, from 1; 0 where the configuration gives none.</summary>
    public required int Id { get; init; }

    public required NodeState State { get; init; }

    public required int Votes { get; init; }

    /// <summary>Null exactly while the node is absent.</summary>
    public Incarnation? Incarnation { get; init; }

    public required DateTimeOffset Since { get; init; }

    /// <summary>The reason for the node's state.</summary>
    public string Reason { get; init; } = "";

    /// <summary>True if an operator drained the node, or if it is shutting down.</summary>
    public bool IsDrained { get; init; }

    /// <summary>The request id of the latest drain command while an operator has drained the node; otherwise null.</summary>
    public string? DrainRequestId { get; init; }

    /// <summary>True if that command allows restarting a guest whose migration fails.</summary>
    public bool AllowsRestart { get; init; }

    /// <summary>True while the node is shutting down and handing over its services.</summary>
    public bool IsHandingOver { get; init; }

    /// <summary>The action on lease expiry, as confirmed by the node.</summary>
    public OnLeaseLoss OnLeaseLoss { get; init; }

    /// <summary>The node's failed health checks; null if there are none.</summary>
    public IReadOnlyList<NodeProblem>? Problems { get; init; }

    /// <summary>When the node last passed its health checks after failing one; null if that has not happened in this state.</summary>
    public DateTimeOffset? RecoveredAt { get; init; }

    /// <summary>When the node was lost within the last hour, oldest first and at most three times; null if it was not.</summary>
    public IReadOnlyList<DateTimeOffset>? Losses { get; init; }

    /// <summary>True while three losses lie within the last hour.</summary>
    public bool IsFlapping { get; init; }

    /// <summary>True if the node responds to a search for running copies of a service.</summary>
    public bool CanSearch { get; init; }

    /// <summary>True after a join with <c>--adopt</c>, while the node has unmanaged services or another has never joined.</summary>
    public bool IsAdopting { get; init; }

    /// <summary>An operator started the cluster without this node. Quorum does not need its votes until it has rejoined.</summary>
    public bool IsExcused { get; init; }

    /// <summary>Identifies the boot of the machine in which this incarnation runs; null if the node reports none.</summary>
    public string? Boot { get; init; }

    /// <summary>When a lost node that rides through will have stopped its services. Null if it stops at once, or has no limit.</summary>
    public DateTimeOffset? RidesThroughUntil { get; init; }

    /// <summary>The node's power devices of which anything has been seen; null if there are none.</summary>
    public IReadOnlyList<FenceDeviceHistory>? FenceDevices { get; init; }

    /// <summary>For a lost node: a generation since which its lease can be neither renewed nor extended. Otherwise null.</summary>
    public long? UnrenewableSince { get; init; }
}
