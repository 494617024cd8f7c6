using Quorate.Model.Configuration;

namespace Quorate.Cli.Timing;

/// <summary>Says when the loss of a node leads to no takeover. A file does not show whether its two nodes have a witness.</summary>
internal static class TakeoverConditions
{
    public static IEnumerable<string> Of(ClusterConfiguration configuration, IEnumerable<ClusterNode> lost) =>
        from node in lost
        where !node.HasFenceDevice && (node.KeepsOnLeaseLoss || configuration.Nodes.Length == 2)
        let condition = node.KeepsOnLeaseLoss ? "With on_lease_loss=\"keep\"" : "In a pair of servers without a witness"
        select $"{node.Name} has no fence device. {condition}, it does not fence itself, and its services are taken over only after: "
            + $"quorate fence ack {node.Name}";
}
