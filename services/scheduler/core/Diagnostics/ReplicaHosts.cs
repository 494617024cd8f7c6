using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Core.Diagnostics;

/// <summary>Finds the replicas and brokers that fail together with a node, by their names.</summary>
internal static class ReplicaHosts
{
    /// <summary>The effect of losing the node's replicas; null if others would remain.</summary>
    public static string? EffectOfLosing(NodeName node, ControlPlaneView? plane) =>
        plane is null ? null
        : HostsAll(node, "quorum", plane.QuorumReplicas) ? "no quorum replica remains, so all leases expire"
        : HostsAll(node, "scheduler", plane.Schedulers) ? "no scheduler remains, so no service fails over"
        : plane.ActiveBroker is null && EndsMajority(node, plane.Brokers)
            ? "no majority of the brokers remains, so no service fails over"
        : null;

    private static bool EndsMajority(NodeName node, IReadOnlyList<ComponentView> brokers)
    {
        ComponentView[] up = [.. brokers.Where(broker => broker.State != ComponentState.Unreachable)];
        int left = up.Count(broker => !broker.Name.StartsWith($"{node}:", StringComparison.OrdinalIgnoreCase));
        return left < up.Length && left <= brokers.Count / 2;
    }

    private static bool HostsAll(NodeName node, string kind, IReadOnlyList<ComponentView> replicas) =>
        replicas.Where(replica => replica.State is ComponentState.Up or ComponentState.Degraded).ToList() is [{ Name: var name }]
        && (name == $"{kind}-{node}" || name == $"{kind}-{node.Value.Split('.')[0]}");
}
