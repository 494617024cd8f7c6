using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;

namespace Quorate.Scheduler.Core.Diagnostics;

/// <summary>How long the services keep running when the whole network is down, by the mode that each node has confirmed.</summary>
internal static class OutageFindings
{
    public static IEnumerable<FindingView> Of(ClusterConfiguration configuration, IReadOnlyList<NodeEvidence> nodes) =>
        from node in nodes
        where node.Node.OnLeaseLoss != OnLeaseLoss.Maintenance
        group node.Node.Name by Describe(configuration, node) into same
        select new FindingView
        {
            Severity = same.Key.Remedy is null ? "ok" : "note",
            Check = "network-outage",
            Text = $"If the network fails, services on {string.Join(", ", same)} {same.Key.Effect}.",
            Remedy = same.Key.Remedy,
        };

    private static (string Effect, string? Remedy) Describe(ClusterConfiguration configuration, NodeEvidence node)
    {
        bool suits = configuration.FindNode(node.Node.Name) is { } configured && RideThrough.Suits(configured);
        long seconds = (long)configuration.Fencing.RideThrough.GetValueOrDefault().TotalSeconds;
        return node.Node.OnLeaseLoss == OnLeaseLoss.Keep
            ? (suits && seconds > 0 ? $"keep running for at least {seconds} s" : "keep running", null)
            : ("stop when the lease expires", !suits ? null
                : seconds > 0 ? "If this lasts, check that the fence agents are known to cut the power."
                : $"To keep them running, add <fence_daemon ride_through=\"{RideThrough.SecondsDefault}\"/> with: quorate config edit");
    }
}
