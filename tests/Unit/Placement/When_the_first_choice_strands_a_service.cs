using Quorate.Contracts;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;
using Quorate.Tests.Unit.Clones;
using Quorate.Tests.Unit.Scheduler;

namespace Quorate.Tests.Unit.Placement;

/// <summary>Each of the nodes a, b and c has 32 of memory.</summary>
public sealed class When_the_first_choice_strands_a_service
{
    private const string Shop = """
        <service name='db' priority='5' uses='memory=32'/><service name='shop' priority='1' depend='db'/>
        <service name='test' priority='3' uses='memory=32'/><service name='build' priority='3' uses='memory=32'/>
        """;

    private const string Follower = """
        <service name='disk' priority='2'/><service name='app' priority='1' uses='memory=20'/><service name='other' uses='memory=20'/>
        <dependencies><dependency name='app'><target name='disk' colocate='follow'/></dependency></dependencies>
        """;

    [Fact]
    public void A_dependent_keeps_its_room_during_a_restart()
    {
        ClonedCluster cluster = With("""
            <service name='extra' uses='memory=32'/><service name='db' uses='memory=32'/>
            <service name='shop' depend='db' uses='memory=32'/><service name='mail' uses='memory=32'/>
            """, "db a", "shop b", "mail c");

        cluster.Cluster.Command("db", CommandKind.Restart);

        Assert.Equal(
            ["stop service:shop b", "stop service:db a", "start service:db a", "start service:shop b"], cluster.Settle().Operations);
        Assert.EndsWith("to run it on a, free or add 32 memory", cluster.Cluster["extra"].Reason);
    }

    [Fact]
    public void A_dependency_has_the_priority_of_its_dependent_which_keeps_running()
    {
        ClonedCluster cluster = With(Shop, "db a", "shop b", "test b", "build c");

        Assert.Equal(["stop service:build c", "start service:db c"], cluster.Lose("a").Operations);
    }

    [Fact]
    public void A_dependent_that_cannot_run_lends_no_priority()
    {
        ClonedCluster cluster = With(Shop.Replace("depend=", "uses='memory=33' depend="), "db a", "test b", "build c");

        Assert.Empty(cluster.Lose("a").Operations);
    }

    [Fact]
    public void Enabling_a_dependent_makes_room_for_its_dependency()
    {
        ClonedCluster cluster = With(Shop.Replace("depend=", "autostart='0' depend="), "db a", "test b", "build c").Lose("a");

        cluster.Cluster.Command("shop", CommandKind.Enable);

        Assert.NotNull(cluster.Settle()["shop"]);
    }

    [Fact]
    public void A_dependency_that_cannot_start_interrupts_others_only_once()
    {
        ClonedCluster cluster = With(Shop, "db a", "shop b", "test b", "build c");
        cluster.Failing.UnionWith(["start service:db b", "start service:db c"]);

        cluster.Lose("a").Cluster.Now += TimeSpan.FromHours(1);

        Assert.Empty(cluster.Settle().Operations);
        Assert.All(["test", "build"], name => Assert.NotNull(cluster[name]));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_small_guest_leaves_the_large_room_to_a_large_one(bool isDrained)
    {
        ClonedCluster cluster = With(
            "<vm name='small' uses='memory=10'/><vm name='big' uses='memory=22'/><service name='x' uses='memory=10'/>"
            + "<service name='y' uses='memory=22'/>", "vm:small a", "vm:big a", "x b", "y c");

        cluster.Cluster.Drained.UnionWith(isDrained ? ["a"] : []);
        cluster = isDrained ? cluster.Settle() : cluster.Lose("a");

        Assert.Equal(("c", "b"), (cluster["vm:small"], cluster["vm:big"]));
        Assert.DoesNotContain(cluster.Operations, operation => operation.StartsWith("stop", StringComparison.Ordinal));
    }

    [Fact]
    public void A_relocation_that_would_strand_a_follower_is_refused()
    {
        ClonedCluster cluster = With(Follower, "disk a", "app a", "other b");

        Decision refused = cluster.Cluster.Command("disk", CommandKind.Relocate, "b");

        Assert.Contains("b cannot take it: service:app", refused.Reason);
        Assert.Empty(cluster.Settle().Operations);
    }

    [Fact]
    public void A_host_that_cannot_start_elsewhere_moves_for_its_follower_only_once()
    {
        ClonedCluster cluster = With(Follower, "disk a", "other a");
        cluster.Failing.UnionWith(["start service:disk b", "start service:disk c"]);

        cluster.Settle().Cluster.Now += TimeSpan.FromHours(1);

        Assert.Contains("start service:disk b", cluster.Operations);
        Assert.Empty(cluster.Settle().Operations);
        Assert.Equal("a", cluster["disk"]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_ban_outlasts_a_rename(bool isInMaintenance)
    {
        const string Web = "<service name='web'><script name='s' file='/s'/></service>";
        ClonedCluster cluster = With(Web, "web b");
        cluster.Cluster.Searching.Add("b");
        cluster.Cluster.Command("web", CommandKind.Ban, "a");

        cluster.Cluster.InForce(3, Web.Replace("web", "site")).IsMaintenance = isInMaintenance;
        cluster.Settle(new PlacementEvent.ConfigurationChanged()).Cluster.IsMaintenance = false;
        cluster.Settle().Cluster.Drained.Add("b");

        Assert.Equal(["stop service:site b", "start service:site c"], cluster.Settle().Operations);
    }

    [Fact]
    public void A_service_that_gets_its_former_name_back_shows_where_it_ran_last()
    {
        const string Web = "<service name='web'><script name='s' file='/s'/></service>";
        ClonedCluster cluster = With(Web, "web b");
        cluster.Cluster.Searching.Add("b");
        cluster.Cluster.InForce(3, Web.Replace("web", "site"));
        cluster.Settle(new PlacementEvent.ConfigurationChanged()).Cluster.Command("site", CommandKind.Relocate, "c");
        cluster.Settle().Cluster.Command("site", CommandKind.Disable);

        cluster.Settle().Cluster.InForce(4, Web);

        Assert.Equal(new NodeName("c"), cluster.Settle(new PlacementEvent.ConfigurationChanged()).Cluster["web"].LastOwner);
    }

    [Fact]
    public void A_start_for_an_earlier_cause_keeps_an_exclusive_service_off_its_node_without_the_search()
    {
        PlacementSituation situation = With(
            "<service name='web'/><service name='solo' exclusive='1'/><service name='x'/><service name='y'/>", "x b", "y c")
            .Cluster.Placement with { IsFirstChoiceOnly = true };
        ServicePlan web = Planner.Plan(situation, new PlacementEvent.ServicesNeedPlacement([new("service:web")])).Services.Single();
        situation = situation with { Earlier = new Dictionary<ServiceName, ServicePlan> { [web.Service] = web } };

        PlacementPlan plan = Planner.Plan(situation, new PlacementEvent.ServicesNeedPlacement([new("service:solo")]));

        Assert.Equal(new NodeName("a"), web.Node);
        Assert.Null(plan.Services.Single().Node);
    }

    [Fact]
    public void A_lack_of_room_is_not_blamed_on_a_dependency()
    {
        ClonedCluster cluster = With("<service name='db'/><service name='shop' depend='db' uses='memory=33'/>", "db a");

        Assert.StartsWith("no node can take it: a: it needs more memory", cluster.Settle().Cluster["shop"].Reason);
    }

    [Fact]
    public void A_search_that_reaches_its_limit_keeps_the_first_choice_and_says_so()
    {
        string services = string.Concat(Enumerable.Range(0, 31).Select(number => $"<service name='s{number}' uses='memory=3'/>"));

        PlacementPlan plan = With(services).Cluster.Plan(new PlacementEvent.QuorumFormed());

        Assert.Contains("reached its limit", Assert.Single(plan.Services, service => service.Node is null).Reason);
    }

    private static ClonedCluster With(string services, params string[] running)
    {
        ClonedCluster cluster = When_room_is_short.With(services);
        Array.ForEach(running, each => cluster.Cluster.Running(each.Split(' ')[0], each.Split(' ')[1]));
        return cluster;
    }
}
