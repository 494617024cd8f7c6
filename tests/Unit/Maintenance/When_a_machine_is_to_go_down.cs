using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Maintenance;
using static Quorate.Tests.Unit.Maintenance.Site;

namespace Quorate.Tests.Unit.Maintenance;

public sealed class When_a_machine_is_to_go_down
{
    [Theory]
    [InlineData(3, 3)]
    [InlineData(5, 3)]
    [InlineData(2, 2)]
    public void A_healthy_cluster_can_spare_each(int nodes, int servers)
    {
        ClusterView cluster = Of(nodes, servers);

        Assert.Empty(cluster.Nodes.SelectMany(node => cluster.Absence().Obstacles(node.Name)));
        Assert.Empty(cluster.Nodes.SelectMany(node => cluster.Absence().Cautions(node.Name)));
        Assert.Empty(cluster.Nodes.SelectMany(node => MachineReturn.Missing(node, cluster)));
    }

    [Theory]
    [InlineData(NodeState.Left, false)]
    [InlineData(NodeState.Lost, false)]
    [InlineData(NodeState.Online, true)]
    public void The_quorum_needs_it_while_another_is_away_or_shutting_down(NodeState state, bool isHandingOver)
    {
        ClusterView cluster = Of(3, 3).With("n3", node => node with { State = state, IsHandingOver = isHandingOver });

        Assert.Matches("no quorum.*n3 must return first", cluster.Absence().Obstacles(N1).First());
        Assert.Empty(cluster.Absence().Obstacles(new("n3")));
    }

    [Fact]
    public void A_server_is_needed_while_another_is_away_although_the_votes_suffice()
    {
        Absence absence = Of(5, 3).Without("n3").Absence();

        Assert.Matches("no etcd majority.*n3 is offline", Assert.Single(absence.Obstacles(N1)));
        Assert.Empty(absence.Obstacles(new("n4")));
    }

    [Theory]
    [InlineData(3, "etcd")]
    [InlineData(3, "database")]
    [InlineData(3, "quorum")]
    [InlineData(2, "database")]
    [InlineData(2, "broker")]
    public void A_server_is_needed_while_a_part_of_another_fails(int servers, string part)
    {
        ClusterView cluster = Of(servers, servers).WithProblem("n2", part);

        Assert.Contains($"{part} fails on n2", Assert.Single(cluster.Absence().Obstacles(N1)), StringComparison.Ordinal);
        Assert.Empty(cluster.Absence().Obstacles(new("n2")));
        Assert.Equal([$"{part} fails on n2"], MachineReturn.Missing(cluster.Nodes[1], cluster));
    }

    [Fact]
    public void The_node_of_a_running_roll_counts_as_away() =>
        Assert.Matches("n2 must return first. A roll", (Of(3, 3).Absence() with { Rolled = new("n2") }).Obstacles(N1).First());

    [Fact]
    public void A_pair_without_fence_devices_can_spare_a_server()
    {
        ClusterView cluster = Of(2, 2).WithProblem("n2", "takeover");

        Assert.Empty(cluster.Absence().Obstacles(N1));
        Assert.Empty(MachineReturn.Missing(cluster.Nodes[1], cluster));
    }

    [Fact]
    public void The_only_server_gets_a_caution_instead_of_a_refusal()
    {
        Absence absence = Of(3, 1).Absence();

        Assert.Empty(absence.Obstacles(N1));
        Assert.Contains("only one server", Assert.Single(absence.Cautions(N1)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_server_is_not_back_before_its_standby_streams()
    {
        ClusterView cluster = Of(3, 3);
        cluster = cluster with { ControlPlane = cluster.ControlPlane! with { StreamingStandbys = 1 } };

        Assert.Equal(["1 of 2 standbys of the database are streaming"], MachineReturn.Missing(cluster.Nodes[0], cluster));
        Assert.NotEmpty(cluster.Absence().Obstacles(new("n2")));
    }

    [Theory]
    [InlineData("service:web", "", "move", "n2", false, null)]
    [InlineData("service:web", "", "stop", null, true, "would stop")]
    [InlineData("service:web", "frozen", "stay", "n1", false, "quorate unfreeze")]
    [InlineData("primary:db", "", "stay", "n1", false, "no replica")]
    [InlineData("primary:db", "", "stay", "n1", true, null)]
    [InlineData("clone:db@n1", "", "stop", null, false, "last running instance")]
    public void Each_service_needs_a_place(string name, string flag, string action, string? target, bool allowsRestart, string? expected)
    {
        ServiceView service = Web with { Name = new(name), Flags = [flag] };
        SimulationView drain = new()
        {
            IsQuorate = true, Votes = 3, VotesNeeded = 2, ConfigurationVersion = 1, Warnings = [], Changes = [], Answers = [],
            Services =
            [
                new()
                {
                    Name = service.Name, State = service.State, Action = action, Reason = "no node", Nodes = [],
                    Node = target is null ? default(NodeName?) : new NodeName(target),
                },
            ],
        };

        string[] reasons = StrandedServices.Of(N1, Of(3, 3) with { Services = [service] }, drain, allowsRestart);

        Assert.Matches(expected ?? "^$", string.Concat(reasons));
    }
}
