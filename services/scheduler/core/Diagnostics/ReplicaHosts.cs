using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Core.Diagnostics;

/// <summary>Finds the replicas that fail together with a node, by the names that the systemd units give them.</summary>
internal static class ReplicaHosts
{
    /// <summary>The effect of losing the node's replicas; null if others would remain.</summary>
    public static string? EffectOfLosing(NodeName node, ControlPlaneView? plane) =>
        plane is null ? null
        : HostsAll(node, "quorum", plane.QuorumReplicas) ? "no quorum replica remains, so all leases expire"
        : HostsAll(node, "scheduler", plane.Schedulers) ? "no scheduler remains, so no service fails over"
        : null;

    private static bool HostsAll(NodeName node, string kind, IReadOnlyList<ComponentView> replicas) =>
        replicas.Where(replica => replica.State != ComponentState.Unreachable).ToList() is [{ Name: var name }]
        && (name == $"{kind}-{node}" || name == $"{kind}-{node.Value.Split('.')[0]}");
}
