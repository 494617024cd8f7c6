using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Model.Fencing;
using Quorate.Scheduler.Dashboard.Advice;
using Quorate.Scheduler.Dashboard.Parts;

namespace Quorate.Scheduler.Dashboard;

/// <summary>The kinds of problems, in causal order: each can cause those after it.</summary>
internal enum ProblemLayer
{
    Database,
    Bus,
    Confirmation,
    Quorum,
    Fencing,
    LostNode,
    Restraint,
    FailedService,
    NodeFault,
    OfflineNode,
    Service,
    DependentService,
    Other,
}

/// <summary>A row of the list of problems. <paramref name="Subject"/> is null for the cluster and for a service.</summary>
internal sealed record Problem(ProblemLayer Layer, string Tone, string State, string? Subject, string Text, ServiceName? Service = null);

/// <summary>Lists the problems that the API reports, with the root cause first.</summary>
internal static class ProblemList
{
    /// <param name="cluster">The status.</param>
    /// <param name="attempts">The latest attempts to fence the lost nodes, oldest first.</param>
    public static IReadOnlyList<Problem> Of(ClusterView cluster, IReadOnlyList<FenceAttempted> attempts) =>
    [
        .. OfCluster(cluster).Concat(OfNodes(cluster, attempts)).Concat(OfServices(cluster)).Concat(OfWarnings(cluster))
            .Concat(OfComponents(cluster)).OrderBy(problem => problem.Layer).ThenBy(problem => problem.Tone != "bad"),
    ];

    private static IEnumerable<Problem> OfCluster(ClusterView cluster)
    {
        if (!cluster.IsQuorate)
        {
            string missing = string.Join(", ", cluster.Nodes.Where(node => node.State != NodeState.Online).Select(node => node.Name));
            yield return new(ProblemLayer.Quorum, "bad", "no quorum", null,
                $"{cluster.Votes} of {cluster.VotesNeeded} required votes. No service starts and no node is fenced."
                + (missing.Length > 0 ? $" Start or reconnect {missing}." : ""));
        }
        if (cluster.IsMaintenance)
        {
            yield return new(ProblemLayer.Restraint, "warn", "maintenance", null,
                "Nothing is recovered, moved or fenced. To resume, run: quorate maintenance off");
        }
        if (cluster.IsLocked)
        {
            yield return new(ProblemLayer.Restraint, "warn", "locked", null, "No service is started. To resume, run: quorate unlock");
        }
    }

    private static IEnumerable<Problem> OfNodes(ClusterView cluster, IReadOnlyList<FenceAttempted> attempts)
    {
        foreach (NodeView node in cluster.Nodes.Where(node => node.State != NodeState.Online))
        {
            string name = node.Name.Value;
            string risk = AcknowledgementRisk.Of(node.Name, cluster) is { } text ? $"{text}. " : "";
            string confirm = $"only if the node is powered off, run: quorate fence ack {name}";
            yield return (node.State, FailureOf(node, attempts)) switch
            {
                (NodeState.Lost, { } failure) => new(ProblemLayer.Fencing, "bad", "fencing failed", name,
                    $"The node is lost, and fence device {failure.Device} did not fence it: {Display.Outcome(failure)}"
                    + $"{(failure.Detail.Length > 0 ? $" ({failure.Detail.Trim()})" : "")}. Its services wait while fencing is retried. "
                    + $"{risk}See quorate fence log {name} and repair the device, or, {confirm}"),
                (NodeState.Lost, _) => new(ProblemLayer.LostNode, "bad", "lost", name,
                    $"Heartbeats have stopped. The node's services wait until it is fenced. {risk}To skip the wait, {confirm}"),
                _ => new(ProblemLayer.OfflineNode, "warn", Display.Word(node.State), name,
                    "The node is not a member. Power it on, or run there: systemctl start quorate-node"),
            };
        }
    }

    private static FenceAttempted? FailureOf(NodeView node, IReadOnlyList<FenceAttempted> attempts)
    {
        FenceAttempted[] own = [.. attempts.Where(attempt => attempt.Node == node.Name && attempt.Incarnation == node.Incarnation)];
        return own is [.., { Action: "off", Outcome: "done" }, { Outcome: "isOn" } stillOn]
            ? stillOn
            : own.LastOrDefault(attempt => Display.Tone(attempt.Outcome) == "bad");
    }

    private static IEnumerable<Problem> OfServices(ClusterView cluster)
    {
        TextScanner scanner = new(cluster);
        ServiceView[] troubled = [.. cluster.Services.Where(Display.NeedsAttention)];
        HashSet<ServiceName> names = [.. troubled.Select(service => service.Name)];
        return
            from service in troubled
            let others = scanner.ServicesIn($"{service.HealthReason} {service.Reason}").Where(other => other != service.Name)
            let layer = service.State == ServiceState.Failed ? ProblemLayer.FailedService
                : others.Any(names.Contains) ? ProblemLayer.DependentService
                : ProblemLayer.Service
            let health = Display.Health(service)
            select new Problem(
                layer, Display.Tone(health) == "bad" ? "bad" : "warn", string.Join(", ", service.Flags.Prepend(health)), null,
                Display.Reason(service), service.Name);
    }

    private static IEnumerable<Problem> OfWarnings(ClusterView cluster) =>
        from warning in cluster.Warnings ?? []
        where warning.Kind is not (ControlPlane.SinglePoint or ControlPlane.ServerNote)
        let layer = warning.Kind switch
        {
            "database" => ProblemLayer.Database,
            "bus" => ProblemLayer.Bus,
            "unconfirmed" or "failsafe" => ProblemLayer.Confirmation,
            "fence-distrusted" => ProblemLayer.Fencing,
            "node-lost" => ProblemLayer.LostNode,
            "join" => ProblemLayer.NodeFault,
            _ when cluster.Nodes.Any(node => node.Name.Value == warning.Subject && node.Problems.Any(one => one.Check == warning.Kind)) =>
                ProblemLayer.NodeFault,
            _ => ProblemLayer.Other,
        }
        select new Problem(layer, layer <= ProblemLayer.LostNode ? "bad" : "warn", warning.Kind, warning.Subject, warning.Text);

    /// <summary>While the state is unconfirmed, an unreachable broker or a degraded quorum replica is the likely cause.</summary>
    private static IEnumerable<Problem> OfComponents(ClusterView cluster)
    {
        if (cluster.ControlPlane is not { } plane)
        {
            return [];
        }
        var listed = (cluster.Warnings ?? []).Where(warning => warning.Kind == "redundancy").Select(warning => warning.Subject);
        return
            from part in plane.Brokers.Concat(plane.QuorumReplicas).Concat(plane.Schedulers)
            where part.State != ComponentState.Up && !listed.Contains(part.Name)
            let isCause = cluster.Freshness != Freshness.Fresh && part.State != ComponentState.Unknown
            select new Problem(
                isCause ? ProblemLayer.Bus : ProblemLayer.Other, isCause ? "bad" : "warn", part.State, part.Name,
                part.Detail ?? "no recent report");
    }
}
