using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Core.Maintenance;

/// <summary>What a scheduler has observed for one step of a roll.</summary>
/// <param name="Status">The cluster with its control plane.</param>
/// <param name="Readiness">That of the current node.</param>
/// <param name="Now">The database's time.</param>
internal sealed record RollSituation(ClusterView Status, NodeReadiness Readiness, DateTimeOffset Now)
{
    /// <summary>The current node's response; null if it gave none.</summary>
    public NodeInspection? Inspection { get; init; }

    /// <summary>True if one of <see cref="Roll.OpenRequests"/> had no result before the status was read.</summary>
    public bool HasOpenRequests { get; init; }

    /// <summary>The results of the others.</summary>
    public IReadOnlyList<CommandAnswered> Results { get; init; } = [];
}

/// <summary>The roll after one observation.</summary>
internal sealed record RollDecision(Roll Next, RollOutcome Outcome = RollOutcome.Continue)
{
    /// <summary>Commands that are stored with the roll and given to the cluster.</summary>
    public ImmutableArray<RollRequest> Requests { get; init; } = [];

    /// <summary>A message for the current node's executor. It is sent once, and decided again if it has no effect.</summary>
    public object? Order { get; init; }
}

/// <summary>A drain or an undrain of a node, or with a service the move of that service to the node.</summary>
internal sealed record RollRequest(string Id, string Command, NodeName Node, ServiceName? Service);

internal enum RollOutcome
{
    Continue,
    Pause,
    Complete,
}
