using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;

namespace Quorate.Model.Fencing;

/// <summary>Says that a lost node may still run its services. The text has no final period, and is null if there is no such risk.</summary>
internal static class AcknowledgementRisk
{
    public static string? Of(MemberNode? node, DateTimeOffset? now) =>
        node is { State: NodeState.Lost } ? Of(node.Name, node.OnLeaseLoss, node.RidesThroughUntil, now) : null;

    public static string? Of(NodeName name, ClusterView cluster) =>
        cluster.Nodes.FirstOrDefault(each => each.Name == name) is { State: NodeState.Lost } node
            ? Of(name, node.OnLeaseLoss, node.RidesThroughUntil, cluster.ConfirmedAt) : null;

    public static string Unlimited(NodeName node) => Text(node, "without a time limit");

    private static string? Of(NodeName node, OnLeaseLoss mode, DateTimeOffset? until, DateTimeOffset? now) =>
        mode == OnLeaseLoss.Stop || until < now ? null : until is null ? Unlimited(node) : Text(node, $"until {until:u}");

    private static string Text(NodeName node, string limit) =>
        $"{node} rides through: if it still has power, it keeps its services running {limit}, and an acknowledgement runs them twice";
}
