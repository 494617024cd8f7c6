using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Findings;
using Quorate.Scheduler.Core.Redundancy;

namespace Quorate.Scheduler.Core.Diagnostics;

/// <summary>The findings about new connections between the machines, and about the nodes' clocks.</summary>
internal static class NetworkFindings
{
    private const string Check = "connection";

    public static IEnumerable<FindingView> Of(ClusterView cluster, IReadOnlyList<NodeEvidence> nodes) =>
        OfConnections(cluster, nodes).Concat(
            from node in nodes
            let text = ClockDifference.Describe(node.Node.Name.Value, node.ClockOffset)
            where text is not null
            select new FindingView
            {
                Severity = Severity.Warning, Check = ClockDifference.Code, Node = node.Node.Name, Text = $"{text}.",
                Remedy = ClockDifference.Remedy,
            });

    /// <summary>Every node reports those of the witness too.</summary>
    private static IEnumerable<FindingView> OfConnections(ClusterView cluster, IReadOnlyList<NodeEvidence> nodes) =>
        from blocked in nodes.SelectMany(node => node.Inspection?.BlockedConnections ?? []).DistinctBy(one => (one.From, one.To, one.Port))
        where !IsExplained(blocked, cluster)
        orderby blocked.To, blocked.From, blocked.Port
        group blocked by (blocked.From, blocked.To) into path
        let ports = $"{(path.Count() == 1 ? "port" : "ports")} {Problems.Enumerate([.. path.Select(blocked => $"{blocked.Port}")])}"
        select new FindingView
        {
            Severity = Severity.Warning,
            Check = Check,
            Subject = $"{path.Key.From} to {path.Key.To}",
            Node = cluster.Nodes.FirstOrDefault(node => node.Name.Value == path.Key.To)?.Name,
            Text = $"{path.Key.From} cannot open a new connection to {ports} of {path.Key.To} ({path.First().Reason}), "
                + "which a failover may need.",
            Remedy = "Check the firewalls of both machines. Existing connections can hide a new rule.",
        };

    /// <summary>A machine that is down, or a daemon that is, has a finding of its own.</summary>
    private static bool IsExplained(BlockedConnection blocked, ClusterView cluster) =>
        cluster.Nodes.FirstOrDefault(node => node.Name.Value == blocked.To) is { } target
            ? target.State != NodeState.Online || (blocked.Reason.Contains("refused", StringComparison.Ordinal)
                && cluster.ControlPlane?.Servers?.FirstOrDefault(server => server.Name == blocked.To) is { } server
                && server.Problems.Any(problem => problem.Severity == Problems.Down))
            : cluster.ControlPlane?.Witness?.Name != blocked.To;
}
