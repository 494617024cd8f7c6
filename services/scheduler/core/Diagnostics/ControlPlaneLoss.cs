using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Redundancy;

namespace Quorate.Scheduler.Core.Diagnostics;

/// <summary>Decides whether the control plane could still recover services after the loss of a node.</summary>
internal static class ControlPlaneLoss
{
    private const string ThreeMachines = "Run the control plane on three machines.";

    /// <summary>Why recovery would stop, and the remedy; null if it would continue.</summary>
    /// <remarks>The server of a pair hands over before a planned stop, which therefore needs no takeover.</remarks>
    public static (string Effect, string Remedy)? Of(NodeName node, ClusterView cluster, bool isPlanned = false) =>
        cluster.ControlPlane is not { } plane ? null
        : plane.IsPair == true ? OfPair(node, plane.Servers ?? [], isPlanned) ?? OfOutage(cluster, plane)
        : OfServers(node, plane.Servers ?? [], plane.ActiveBroker is not null)
            ?? (ReplicaHosts.EffectOfLosing(node, plane) is { } effect ? (effect, ThreeMachines) : OfStandbys(node, plane))
            ?? OfOutage(cluster, plane);

    private static (string, string)? OfPair(NodeName node, IReadOnlyList<ServerView> servers, bool isPlanned)
    {
        string[] needs = [Problems.Witness, Problems.Etcd, Problems.Database, Problems.Broker, Problems.Quorum];
        needs = isPlanned ? needs : [Problems.Takeover, .. needs];
        if (isPlanned && !servers.Any(server => IsHost(server.Name, node)))
        {
            return null;
        }

        if (servers.FirstOrDefault(server => !IsHost(server.Name, node)) is not { } other)
        {
            return ("recovery stops: the cluster has only one server", "Join the second machine.");
        }

        ProblemView? cause = other.Problems.FirstOrDefault(problem => needs.Any(need => Problems.Disables(problem, need)))
            ?? servers.Where(server => server.Name != other.Name).SelectMany(server => server.Problems)
                .FirstOrDefault(problem => problem.Kind == Problems.OneCopy);
        return cause is null ? null : ($"recovery stops: {cause.Text}", cause.Remedy ?? "");
    }

    private static (string, string)? OfServers(NodeName node, IReadOnlyList<ServerView> servers, bool hasProxies)
    {
        if (servers.FirstOrDefault(server => IsHost(server.Name, node)) is not { } lost)
        {
            return null;
        }

        ServerView[] others = [.. servers.Where(server => server.Name != lost.Name)];
        int majority = (servers.Count / 2) + 1;
        (string Component, int Needed, string Text)[] needs =
        [
            (Problems.Etcd, majority, "no etcd majority"),
            (Problems.Database, 2, "no database primary with a standby"),
            hasProxies ? (Problems.Broker, 1, "no broker") : (Problems.Broker, majority, "no broker majority"),
            (Problems.Proxy, hasProxies ? majority : 0, "no majority to choose a broker"),
            (Problems.Quorum, majority, "no majority of the quorum replicas"),
        ];
        var unmet = needs.Where(need => (need.Component is Problems.Quorum or Problems.Proxy || lost.Engines.Contains(need.Component))
            && others.Count(server => !server.Problems.Any(problem => Problems.Disables(problem, need.Component))) < need.Needed).ToList();
        if (unmet.Count == 0)
        {
            return null;
        }

        ProblemView[] causes = [.. others.SelectMany(server => server.Problems)
            .Where(problem => unmet.Exists(need => Problems.Disables(problem, need.Component)))];
        string effect = $"recovery stops, with {Problems.Enumerate([.. unmet.Select(need => need.Text)])}";
        return causes is []
            ? ($"{effect}: the cluster has only {(servers.Count == 1 ? "one server" : $"{servers.Count} servers")}",
                lost.Problems.FirstOrDefault(problem => problem.Kind == Problems.Layout)?.Remedy ?? ThreeMachines)
            : ($"{effect}: {string.Join("; ", causes.Select(cause => cause.Text))}",
                $"Keep {node} running during the repair of {Problems.Enumerate([.. causes.Select(cause => $"{cause.Server}").Distinct()])}.");
    }

    /// <summary>Unless a report names the missing standby, each host of the database may be one of the last two.</summary>
    private static (string, string)? OfStandbys(NodeName node, ControlPlaneView plane) =>
        plane is { DatabaseHosts: { } hosts, StreamingStandbys: < 2 and var streaming } && streaming < hosts.Count - 1
        && hosts.Any(host => IsHost(host.Split(':')[0], node))
        && !(plane.Servers ?? []).Any(server => server.Problems.Any(problem => Problems.Disables(problem, Problems.Database)))
            ? ($"the database may be left without a primary and a standby, so no service fails over, unless the missing one is on {node}",
                "Restore the missing standby.")
            : null;

    private static (string, string)? OfOutage(ClusterView cluster, ControlPlaneView plane) =>
        plane.Database.State != ComponentState.Up ? ("no service fails over while the database cannot commit", "Restore the database.")
        : (cluster.Warnings ?? []).Any(warning => warning.Kind == "bus") && plane.Brokers.All(broker => broker.State != ComponentState.Up)
            ? ("no service fails over while the broker is unavailable", "Restore the broker.")
            : null;

    public static bool IsHost(string host, NodeName node) =>
        host.Equals(node.Value, StringComparison.OrdinalIgnoreCase)
        || host.Equals(node.Value.Split('.')[0], StringComparison.OrdinalIgnoreCase)
        || host.StartsWith($"{node}.", StringComparison.OrdinalIgnoreCase);
}
