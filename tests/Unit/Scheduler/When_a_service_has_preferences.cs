using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;

namespace Quorate.Tests.Unit.Scheduler;

public sealed class When_a_service_has_preferences
{
    private static readonly PlacementEvent Sweep = new PlacementEvent.Sweep();

    [Theory]
    [InlineData("avoid", "b")]
    [InlineData("prefer", "a")]
    public void It_is_placed_after_its_target_and_against_the_order_of_its_domain(string colocate, string node)
    {
        Cluster cluster = Configured(Target("x", "db", colocate), first: colocate == "avoid" ? "a" : "b");

        Settle(cluster, new PlacementEvent.QuorumFormed());

        Assert.Equal(("a", node), Owners(cluster));
    }

    [Fact]
    public void It_shares_the_last_node_and_leaves_when_another_returns()
    {
        Cluster cluster = Configured(Target("x", "db", "avoid")).Running("db", "a").Running("x", "b").Node("b", NodeState.Fenced);

        Settle(cluster, Cluster.Down("b"));
        Assert.Equal(("a", "a"), Owners(cluster));

        cluster.Node("b", NodeState.Online, life: 2);
        Assert.Equal("moving from a to b, to run apart from service:db", cluster.PlanOf("x", Cluster.Up("b")).Reason);
        Settle(cluster, Cluster.Up("b"));
        Assert.Equal(("a", "b"), Owners(cluster));
    }

    [Theory]
    [InlineData("avoid", "b", "a")]
    [InlineData("prefer", "a", "b")]
    public void It_moves_after_its_target_has_moved(string colocate, string before, string after)
    {
        Cluster cluster = Configured(Target("x", "db", colocate)).Running("db", "a").Running("x", before);

        cluster.Command("db", CommandKind.Relocate, "b");
        Settle(cluster, Sweep);

        Assert.Equal(("b", after), Owners(cluster));
    }

    [Fact]
    public void An_operators_relocation_lasts()
    {
        Cluster cluster = Configured(Target("x", "db", "avoid")).Running("db", "a").Running("x", "b");

        cluster.Command("x", CommandKind.Relocate, "a");
        Settle(cluster, Sweep);

        Assert.Equal(("a", "a"), Owners(cluster));
    }

    [Fact]
    public void A_failback_does_not_give_it_up()
    {
        Cluster cluster = Configured(Target("x", "db", "avoid")).Running("db", "a").Running("x", "b");

        ServicePlan plan = cluster.PlanOf("x", Cluster.Up("a"));

        Assert.Equal(PlacementAction.LeaveAlone, plan.Action);
        Assert.Equal("it runs on b; the better nodes cannot take it: a: it prefers to run apart from service:db", plan.Reason);
    }

    [Fact]
    public void A_failed_move_is_not_repeated()
    {
        Cluster cluster = Configured(Target("x", "db", "prefer")).Running("db", "a").Running("x", "a");

        cluster.Command("db", CommandKind.Relocate, "b");
        int starts = Settle(cluster, Sweep, fails: ("x", "b"));

        Assert.Equal((("b", "a"), 3), (Owners(cluster), starts));
    }

    [Fact]
    public void The_move_waits_for_the_failback_delay()
    {
        Cluster cluster = Configured(Target("x", "db", "avoid"), flags: "failback_delay='60'").Running("db", "a").Running("x", "a");

        Settle(cluster, Cluster.Up("b"));
        Assert.Equal(("a", "a"), Owners(cluster));

        cluster.Now += TimeSpan.FromMinutes(1);
        Settle(cluster, Sweep);
        Assert.Equal(("a", "b"), Owners(cluster));
    }

    [Fact]
    public void A_preference_that_is_added_moves_the_service()
    {
        Cluster cluster = Configured("");
        Settle(cluster, new PlacementEvent.QuorumFormed());
        Assert.Equal(("a", "a"), Owners(cluster));

        cluster.InForce(2, Text(Target("x", "db", "avoid"), "a", ""));
        Settle(cluster, new PlacementEvent.ConfigurationChanged());

        Assert.Equal(("a", "b"), Owners(cluster));
    }

    [Fact]
    public void Any_set_of_preferences_comes_to_rest_with_all_services_started()
    {
        string[] names = ["s0", "s1", "s2", "s3", "s4"], nodes = ["a", "b", "c"];
        for (int seed = 0; seed < 200; seed++)
        {
            Random random = new(seed);
            string targets = string.Concat(
                from name in names
                from other in names
                where name != other && random.Next(5) == 0
                select Target(name, other, random.Next(2) == 0 ? "avoid" : "prefer"));
            Cluster cluster = new Cluster(nodes).InForce(
                1, $"{string.Concat(names.Select(name => $"<service name='{name}'/>"))}<dependencies>{targets}</dependencies>");

            Settle(cluster, new PlacementEvent.QuorumFormed());
            cluster.Command(names[random.Next(names.Length)], CommandKind.Relocate);
            Settle(cluster, Sweep);
            Settle(cluster.Node("a", NodeState.Fenced), Cluster.Down("a"));
            Settle(cluster.Node("a", NodeState.Online, life: 2), Cluster.Up("a"));

            Assert.True(cluster.Records.Values.All(record => record.State == ServiceState.Started), $"seed {seed}");
        }
    }

    private static string Target(string name, string target, string colocate) =>
        $"<dependency name='{name}'><target name='{target}' colocate='{colocate}'/></dependency>";

    private static Cluster Configured(string targets, string first = "a", string flags = "") =>
        new Cluster("a", "b").InForce(1, Text(targets, first, flags));

    private static string Text(string targets, string first, string flags) => $"""
        <failoverdomains>
          <failoverdomain name='db' nofailback='1'><failoverdomainnode name='a'/></failoverdomain>
          <failoverdomain name='x' {flags}><failoverdomainnode name='{first}'/></failoverdomain>
        </failoverdomains>
        <service name='x' domain='x'/><service name='db' domain='db'/>
        <dependencies>{targets}</dependencies>
        """;

    private static (string?, string?) Owners(Cluster cluster) => (cluster["db"].Owner?.Value, cluster["x"].Owner?.Value);

    /// <summary>Plans, completes the operations and sweeps until nothing happens. Returns the number of starts.</summary>
    private static int Settle(Cluster cluster, PlacementEvent cause, (string, string)? fails = null)
    {
        int starts = 0;
        for (int round = 0; round < 100; round++, cause = Sweep)
        {
            foreach (ServicePlan plan in cluster.Plan(cause).Services)
            {
                cluster.Keep(plan.Service.Name, Lifecycle.Apply(cluster.Situation(plan.Service.Name), plan));
            }

            List<ServiceRecord> busy = [.. cluster.Records.Values.Where(record => record.Pending is not null)];
            if (busy.Count == 0)
            {
                return starts;
            }

            foreach (ServiceRecord record in busy)
            {
                bool isStart = record.Pending!.Action == NodeAction.Start;
                bool isFailure = isStart && fails == (record.Name.Name, record.Pending.Node.Value);
                starts += isStart ? 1 : 0;
                cluster.Now += TimeSpan.FromSeconds(1);
                cluster.Ends(record.Name.Name, isFailure ? OperationOutcome.Failed : OperationOutcome.Succeeded, isStart && !isFailure);
            }
        }

        throw new InvalidOperationException("the services do not come to rest");
    }
}
