using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core.Maintenance;
using Quorate.Tests.Unit.Diagnostics;

namespace Quorate.Tests.Unit.Maintenance;

/// <summary>Views of a healthy cluster, and faults to add to them.</summary>
internal static class Site
{
    public static readonly NodeName N1 = new("n1");
    public static readonly ServiceView Web = Samples.Web with { Health = ServiceHealth.Ok };

    public static ClusterView Of(int nodes, int servers) => Samples.Status with
    {
        Freshness = Freshness.Fresh,
        Nodes = [.. Enumerable.Range(1, nodes).Select(id => Samples.Node with { Name = new($"n{id}"), Id = id, Boot = "first" })],
        Services = [Web],
        ControlPlane = new()
        {
            QuorumReplicas = Components("quorum-", servers),
            Schedulers = Components("scheduler-", servers),
            Database = new() { Name = "PostgreSQL", State = ComponentState.Up },
            Brokers = Components("", servers),
            ActiveBroker = "n1",
            Failsafe = "inactive",
            FailsafeNodes = [],
            IsPair = servers == 2,
            DatabaseHosts = servers == 1 ? null : [.. Enumerable.Range(1, servers).Select(id => $"n{id}:5442")],
            StreamingStandbys = servers - 1,
            Servers =
            [
                .. Components("", servers).Select(server =>
                    new ServerView { Name = server.Name, State = server.State, Engines = ["etcd", "database", "broker"], Problems = [] }),
            ],
        },
    };

    public static ClusterView With(this ClusterView cluster, string name, Func<NodeView, NodeView> change) =>
        cluster with { Nodes = [.. cluster.Nodes.Select(node => node.Name.Value == name ? change(node) : node)] };

    public static ClusterView Without(this ClusterView cluster, string name) =>
        cluster.With(name, node => node with { State = NodeState.Left });

    public static ClusterView WithProblem(this ClusterView cluster, string name, string kind, string severity = "down") => cluster with
    {
        ControlPlane = cluster.ControlPlane! with
        {
            Servers =
            [
                .. cluster.ControlPlane.Servers!.Select(server => server.Name != name ? server : server with
                {
                    Problems = [new() { Server = name, Kind = kind, Severity = severity, Text = $"{kind} fails on {name}" }],
                }),
            ],
        },
    };

    public static Absence Absence(this ClusterView cluster)
    {
        string nodes = string.Concat(cluster.Nodes.Select(node => $"""<clusternode name="{node.Name}" nodeid="{node.Id}"/>"""));
        ClusterConfiguration configuration = ClusterConfigurationReader.Read(
            $"""<cluster name="a" config_version="1"><clusternodes>{nodes}</clusternodes><rm/></cluster>""", ResourceTypeCatalog.BuiltIn)
            .Configuration!;
        MembershipChanged membership = new()
        {
            Generation = 1,
            IsQuorate = true,
            Votes = cluster.Nodes.Count(node => node.State == NodeState.Online),
            VotesNeeded = (cluster.Nodes.Count + 1) / 2,
            ConfigurationVersion = 1,
            ConfigurationDigest = "",
            Nodes =
            [
                .. cluster.Nodes.Select(node => new MemberNode
                {
                    Name = node.Name, Id = node.Id, State = node.State, Votes = 1, Incarnation = new("a"), Since = node.Since,
                }),
            ],
        };
        return new(cluster, membership, configuration);
    }

    private static ComponentView[] Components(string prefix, int count) =>
        [.. Enumerable.Range(1, count).Select(id => new ComponentView { Name = $"{prefix}n{id}", State = ComponentState.Up })];
}
