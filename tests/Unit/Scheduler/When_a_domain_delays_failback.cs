using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Model.Deltas;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;
using Quorate.Tests.Unit.Model;

namespace Quorate.Tests.Unit.Scheduler;

public sealed class When_a_domain_delays_failback
{
    private static readonly PlacementEvent Sweep = new PlacementEvent.Sweep();
    private static readonly PlacementEvent Changed = new PlacementEvent.ConfigurationChanged();

    [Fact]
    public void The_service_waits_and_then_moves_by_itself()
    {
        Cluster cluster = Waiting();

        Pass(cluster, seconds: 45);
        ServicePlan plan = cluster.PlanOf("web", Sweep);
        Pass(cluster, seconds: 15);

        Assert.Equal("it runs on n2, and its failback is delayed: n1: it must stay stable for another 15 s", plan.Reason);
        Assert.Equal("n1", cluster["web"].Owner?.Value);
    }

    [Fact]
    public void No_sweep_is_omitted_until_the_service_has_moved()
    {
        Cluster cluster = Waiting();
        TimeSpan span = TimeSpan.FromSeconds(30);

        Pass(cluster, seconds: 45);
        bool lastsBefore = Standstill.Lasts(cluster.Placement, span);
        Pass(cluster, seconds: 15);

        Assert.Equal((false, true), (lastsBefore, Standstill.Lasts(cluster.Placement, span)));
    }

    [Fact]
    public void The_delay_begins_again_when_the_node_returns_again()
    {
        Cluster cluster = Waiting();
        Pass(cluster, seconds: 50);
        cluster.Node("n1", NodeState.Fenced, life: 2).Settle(Cluster.Down("n1"));
        Return(cluster, "n1", life: 3);

        Pass(cluster, seconds: 59);
        string? early = cluster["web"].Owner?.Value;
        Pass(cluster, seconds: 1);

        Assert.Equal(("n2", "n1"), (early, cluster["web"].Owner?.Value));
    }

    [Fact]
    public void A_node_that_passes_its_health_checks_again_must_be_stable_from_then_on()
    {
        Cluster cluster = Waiting();
        cluster.Now += TimeSpan.FromHours(1);
        MembershipView recovered = new(
            cluster.Generation, isQuorate: true, cluster.Membership.Nodes.Select(node => node with { RecoveredAt = cluster.Now }));

        ServicePlan plan = Assert.Single(Planner.Plan(cluster.Placement with { Membership = recovered }, Sweep).Services);

        Assert.EndsWith("another 60 s", plan.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("failure")]
    [InlineData("drain")]
    [InlineData("relocate")]
    public void No_other_move_waits(string cause)
    {
        Cluster cluster = Waiting();

        _ = cause switch
        {
            "failure" => cluster.Node("n2", NodeState.Fenced),
            "drain" => cluster.Drained.Add("n2"),
            _ => (object)cluster.Command("web", CommandKind.Relocate, "n1"),
        };
        cluster.Settle(Sweep);

        Assert.Equal((ServiceState.Started, "n1"), (cluster["web"].State, cluster["web"].Owner?.Value));
    }

    [Fact]
    public void A_relocation_meanwhile_cancels_the_failback()
    {
        Cluster cluster = Waiting();
        cluster.Command("web", CommandKind.Relocate, "n3");
        cluster.Settle(Sweep);

        Pass(cluster, seconds: 60);

        Assert.Equal("n3", cluster["web"].Owner?.Value);
    }

    [Fact]
    public void A_restart_for_an_edit_neither_hastens_nor_cancels_it()
    {
        Cluster cluster = Waiting();

        cluster.InForce(2, Rm("1m", service: "nfslock=\"1\"")).Settle(Changed);
        string? early = cluster["web"].Owner?.Value;
        Pass(cluster, seconds: 60);

        Assert.Equal(("n2", "n1"), (early, cluster["web"].Owner?.Value));
    }

    [Fact]
    public void Removing_the_delay_ends_the_wait()
    {
        Cluster cluster = Waiting();

        cluster.InForce(2, Rm("0")).Settle(Changed);

        Assert.Equal("n1", cluster["web"].Owner?.Value);
    }

    [Fact]
    public void The_second_best_node_gets_it_if_the_best_one_leaves_again()
    {
        Cluster cluster = new Cluster("n1", "n2", "n3").Node("n1", NodeState.Left).Node("n2", NodeState.Left).InForce(1, Rm("1m"));
        cluster.Settle(Sweep);
        Return(cluster, "n2");
        Pass(cluster, seconds: 30);
        Return(cluster, "n1");
        Pass(cluster, seconds: 40);
        string? early = cluster["web"].Owner?.Value;

        cluster.Node("n1", NodeState.Fenced, life: 2).Settle(Cluster.Down("n1"));

        Assert.Equal(("n3", "n2"), (early, cluster["web"].Owner?.Value));
    }

    [Fact]
    public void A_clock_that_was_set_back_does_not_prolong_it()
    {
        Cluster cluster = Waiting();

        Pass(cluster, seconds: -3600);

        Assert.Equal("n1", cluster["web"].Owner?.Value);
    }

    [Fact]
    public void The_attribute_is_checked_and_compared()
    {
        ConfigurationResult bad = Conf.ReadRm(Rm("soon"));

        ConfigurationDelta delta = ConfigurationDelta.Between(bad.Configuration!, Conf.ReadRm(Rm("2m")).Configuration!);

        Assert.Equal(ProblemCode.BadNumber, Assert.Single(bad.Problems).Code);
        Assert.Contains("failback_delay was not set, now 120 s", Assert.Single(delta.Elements).Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, 9, "n2")]
    [InlineData(null, 10, "n1")]
    [InlineData("0", 0, "n1")]
    public void A_flapping_node_must_be_stable_for_ten_minutes_unless_the_domain_says_otherwise(string? delay, int minutes, string owner)
    {
        string rm = Rm(delay ?? "").Replace("failback_delay=\"\"", "", StringComparison.Ordinal);
        Cluster cluster = new Cluster("n1", "n2", "n3").Node("n1", NodeState.Left).InForce(1, rm);
        cluster.Settle(Sweep);
        cluster.Flapping.Add("n1");

        Return(cluster, "n1");
        Pass(cluster, minutes * 60);

        Assert.Equal(owner, cluster["web"].Owner?.Value);
    }

    [Theory]
    [InlineData(false, "n1")]
    [InlineData(true, "n2")]
    public void A_flapping_owner_that_rejoins_at_once_gets_its_service_back_only_by_a_failback(bool isFlapping, string first)
    {
        Cluster cluster = new Cluster("n1", "n2", "n3").InForce(1, Rm("").Replace("failback_delay=\"\"", "", StringComparison.Ordinal));
        cluster.Settle(Sweep);
        cluster.Flapping.UnionWith(isFlapping ? ["n1"] : []);

        Return(cluster, "n1");
        string? early = cluster["web"].Owner?.Value;
        Pass(cluster, seconds: 600);

        Assert.Equal((first, "n1"), (early, cluster["web"].Owner?.Value));
    }

    /// <summary>web runs on n2, and n1 has just returned.</summary>
    private static Cluster Waiting()
    {
        Cluster cluster = new Cluster("n1", "n2", "n3").Node("n1", NodeState.Left).InForce(1, Rm("1m"));
        cluster.Settle(Sweep);
        cluster.Now += TimeSpan.FromDays(1);
        Return(cluster, "n1");
        Assert.Equal("n2", cluster["web"].Owner?.Value);
        return cluster;
    }

    private static void Return(Cluster cluster, string node, int life = 2)
    {
        cluster.Since[node] = cluster.Now;
        cluster.Node(node, NodeState.Online, life).Settle(Cluster.Up(node));
    }

    private static void Pass(Cluster cluster, int seconds)
    {
        cluster.Now += TimeSpan.FromSeconds(seconds);
        cluster.Settle(Sweep);
    }

    private static string Rm(string delay, string service = "") => $"""
        <failoverdomains>
          <failoverdomain name="d" ordered="1" failback_delay="{delay}">
            <failoverdomainnode name="n1" priority="1"/><failoverdomainnode name="n2" priority="2"/>
            <failoverdomainnode name="n3" priority="3"/>
          </failoverdomain>
        </failoverdomains>
        <service name="web" domain="d" {service}><script name="x" file="/x"/></service>
        """;
}
