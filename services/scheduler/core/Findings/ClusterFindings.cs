using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;
using Quorate.Scheduler.Core.Diagnostics;
using static Quorate.Scheduler.Core.Findings.Severity;

namespace Quorate.Scheduler.Core.Findings;

/// <summary>Decides the list of findings that every interface shows (decision 0052).</summary>
internal static class ClusterFindings
{
    /// <summary>The findings, with causes before their effects.</summary>
    /// <param name="configuration">The active one.</param>
    /// <param name="cluster">The status.</param>
    /// <param name="examined">The findings of the latest <see cref="Examination"/>.</param>
    public static FindingView[] Of(ClusterConfiguration configuration, ClusterView cluster, IEnumerable<FindingView> examined)
    {
        FindingView[] valid = [.. examined.Where(finding =>
            !cluster.Nodes.Any(node => node.Name == finding.Node && node.State != NodeState.Online))];
        IEnumerable<FindingView> all =
        [
            .. OfModes(cluster),
            .. cluster.Nodes.Where(node => node.State != NodeState.Online || node.IsDrained).Select(node => OfNode(node, cluster)),
            // A warning about a device that has passed its examination may come from a replica with another network path.
            .. OfWarnings(cluster)
                .Where(one => !valid.Any(same => (same.Code, same.Subject) == (one.Code, one.Subject) && IsProblem(same))),
            .. OfReplicas(cluster),
            .. ServiceFindings.Of(configuration, cluster),
            .. ServiceFindings.OfJobs(cluster),
            .. valid.Where(finding => finding.Check != Examination.NodeLoss || !IsOff(finding.Service)),
            .. FenceFindings.Of(configuration, cluster.Nodes),
        ];
        return [.. all.Select(new Impact(configuration, cluster).Judge).OrderBy(FindingCodes.CausalRankOf).ThenBy(RankOf)];

        bool IsOff(ServiceName? name) => cluster.Services.Any(service => service.Name == name && service.Health == ServiceHealth.Off);
    }

    private static IEnumerable<FindingView> OfModes(ClusterView cluster)
    {
        if (!cluster.IsQuorate && cluster.Votes > 0 && cluster.Votes >= cluster.VotesNeeded)
        {
            yield return New("no-quorum", Warning, "The cluster has enough votes, but no quorum has formed yet.",
                "Wait for a minute. If this remains, read the logs of the quorum replicas.");
        }
        else if (!cluster.IsQuorate)
        {
            string missing = string.Join(", ", cluster.Nodes.Where(node => node.State != NodeState.Online).Select(node => node.Name));
            yield return New("no-quorum", Warning, $"The cluster has no quorum ({cluster.Votes} of {cluster.VotesNeeded} votes).",
                missing.Length > 0 ? $"Start or reconnect {missing}." : "Start more nodes.");
        }

        if (cluster.IsMaintenance)
        {
            yield return New("maintenance", Warning, "Maintenance mode suspends failover.", "Run: quorate maintenance off");
        }

        if (cluster.IsLocked)
        {
            yield return New("locked", Warning, "The cluster is locked, so no service starts.", "Run: quorate unlock");
        }
    }

    private static FindingView OfNode(NodeView node, ClusterView cluster) => (node.State switch
    {
        NodeState.Online => New(
            "node-drained", Warning, $"{node.Name} is {node.DrainState ?? "drained"}.", $"Run: quorate undrain {ShellWord.Of(node.Name)}"),
        NodeState.Lost => New(
            "node-lost", Warning,
            $"{node.Name} is lost and not yet fenced.{(AcknowledgementRisk.Of(node.Name, cluster) is { } risk ? $" {risk}." : "")}",
            $"See quorate fence log. Only if the node is powered off, run: quorate fence ack {ShellWord.Of(node.Name)}"),
        NodeState.Fenced => New("node-offline", Warning, $"{node.Name} was lost, and is fenced.", "If it does not return, power it on."),
        _ => New("node-offline", Warning, $"{node.Name} is offline.", "Power it on, or run there: systemctl start quorate-node"),
    }) with { Node = node.Name, Subject = node.Name.Value };

    private static IEnumerable<FindingView> OfWarnings(ClusterView cluster) =>
        from warning in cluster.Warnings ?? []
        where warning.Kind != FenceFindings.WarningKind
        let meaning = FindingCodes.Of(warning)
        select New(warning.Code ?? warning.Kind, meaning.Severity, warning.Text, meaning.Remedy) with
        {
            Subject = warning.Subject,
            Node = cluster.Nodes.FirstOrDefault(node => node.Name.Value == warning.Subject)?.Name,
        };

    private static IEnumerable<FindingView> OfReplicas(ClusterView cluster) =>
        from replica in cluster.ControlPlane is { Database.State: ComponentState.Up } plane ? plane.QuorumReplicas : []
        where replica.State == ComponentState.Degraded
        select New("replica-degraded", Warning, $"Replica {replica.Name}: {replica.Detail}.", "See its log.")
            with { Subject = replica.Name };

    private static FindingView New(string code, string severity, string text, string? remedy) =>
        new() { Code = code, Severity = severity, Check = "cluster", Text = text, Remedy = remedy };
}
