using Quorate.Contracts.V1;

namespace Quorate.Contracts.Views;

/// <summary>The status of a node.</summary>
public sealed record NodeView
{
    public required NodeName Name { get; init; }

    public required int Id { get; init; }

    public required NodeState State { get; init; }

    public required int Votes { get; init; }

    public Incarnation? Incarnation { get; init; }

    public required DateTimeOffset Since { get; init; }

    /// <summary>True if an operator drained the node, or if it is shutting down.</summary>
    public bool IsDrained { get; init; }

    /// <summary>With <see cref="IsDrained"/>: <c>draining</c> until its services work elsewhere, then <c>drained</c>.</summary>
    public string? DrainState { get; init; }

    /// <summary>True while the node is shutting down and handing over its services.</summary>
    public bool IsHandingOver { get; init; }

    /// <summary>True while the node has been lost three times within the last hour.</summary>
    public bool IsFlapping { get; init; }

    /// <summary>The action on lease expiry, as confirmed by the node.</summary>
    public OnLeaseLoss OnLeaseLoss { get; init; }

    /// <summary>The node's failed health checks.</summary>
    public IReadOnlyList<NodeProblem> Problems { get; init => field = value ?? []; } = [];

    /// <summary>Whether a quorum replica confirms this state.</summary>
    public Freshness? Freshness { get; init; }

    /// <summary>Identifies the boot of the machine in which this incarnation runs; null if the node reports none.</summary>
    public string? Boot { get; init; }

    /// <summary>When a lost node that rides through will have stopped its services. Null if it stops at once, or has no limit.</summary>
    public DateTimeOffset? RidesThroughUntil { get; init; }

    /// <summary>The node's power devices of which anything has been seen; null if there are none.</summary>
    public IReadOnlyList<FenceDeviceHistory>? FenceDevices { get; init; }
}
