using Quorate.Contracts;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Health;
using Quorate.Scheduler.Core.Placement;
using Quorate.Scheduler.Core.Placement.Forecasts;
using Quorate.Tests.Unit.Scheduler;

namespace Quorate.Tests.Unit.Clones;

public sealed class When_a_clone_is_placed
{
    private const string Address = """
        <failoverdomains><failoverdomain name='ab' ordered='1'>
          <failoverdomainnode name='a' priority='1'/><failoverdomainnode name='b' priority='2'/>
        </failoverdomain></failoverdomains>
        <service name='ip' domain='ab' depend='clone:proxy'/>
        """;

    [Fact]
    public void It_runs_on_every_node_and_a_follower_starts_after_it()
    {
        ClonedCluster cluster = new ClonedCluster(Proxy() + Address).Start();

        Assert.Equal(
            ["start clone:proxy@a a", "start clone:proxy@b b", "start clone:proxy@c c", "start service:ip a"], cluster.Operations);
    }

    [Fact]
    public void A_node_that_has_not_reported_its_attributes_gets_no_instance()
    {
        ClonedCluster cluster = new ClonedCluster(Proxy() + Address, old: "a").Start();

        Assert.DoesNotContain(cluster.Operations, operation => operation.EndsWith(" a", StringComparison.Ordinal));
        Assert.Equal("b", cluster["ip"]);

        cluster.Cluster.Now += TimeSpan.FromSeconds(20);

        Assert.Empty(cluster.Settle().Operations);
        Assert.Contains("has not reported that it can run clones", cluster.Cluster["clone:proxy@a"].Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_enable_waits_a_while_for_the_report_of_a_node_that_has_just_joined(bool reports)
    {
        ClonedCluster cluster = new ClonedCluster(Proxy()).Start().Lose("b");
        cluster.Cluster.Now += TimeSpan.FromMinutes(10);
        cluster.ReturnUnreported("b").Cluster.Command("clone:proxy@b", CommandKind.Disable);
        cluster.Cluster.Command("clone:proxy@b", CommandKind.Enable, request: "r2");

        Assert.Empty(cluster.Settle().Operations);
        Assert.Equal("waiting for b to report that it can run clones", cluster.Cluster["clone:proxy@b"].Reason);
        Assert.NotNull(cluster.Cluster["clone:proxy@b"].Journey);

        if (reports)
        {
            cluster.Register("b");
        }
        else
        {
            cluster.Cluster.Now += TimeSpan.FromSeconds(20);
        }

        Assert.Equal(reports ? "b" : null, cluster.Settle()["clone:proxy@b"]);
        Assert.Null(cluster.Cluster["clone:proxy@b"].Journey);
    }

    [Fact]
    public void An_election_waits_for_the_instance_of_a_node_that_has_just_joined()
    {
        ClonedCluster cluster = new ClonedCluster(ClonedCluster.Database).Scores("30", "20", "10").Start().Lose("b");
        cluster.Cluster.Now += TimeSpan.FromMinutes(10);

        Assert.Null(cluster.ReturnUnreported("b").Lose("a")["primary:db"]);

        cluster.Register("b");

        Assert.Equal("b", cluster.Settle()["primary:db"]);
    }

    [Fact]
    public void An_election_does_not_wait_for_a_disabled_instance_of_a_node_that_has_just_joined()
    {
        ClonedCluster cluster = new ClonedCluster(ClonedCluster.Database).Scores("30", "20", "10").Start().Lose("b");
        cluster.Cluster.Command("clone:db@b", CommandKind.Disable);
        cluster.Cluster.Now += TimeSpan.FromMinutes(10);

        Assert.Equal("c", cluster.ReturnUnreported("b").Lose("a")["primary:db"]);
    }

    [Fact]
    public void An_enable_does_not_wait_for_the_report_of_a_node_that_the_rule_excludes()
    {
        ClonedCluster cluster = new ClonedCluster(Proxy(" where='#uname ne b'")).Start().Lose("b");
        cluster.Cluster.Now += TimeSpan.FromMinutes(10);

        cluster.ReturnUnreported("b").Cluster.Command("clone:proxy@b", CommandKind.Disable);
        cluster.Cluster.Command("clone:proxy@b", CommandKind.Enable, request: "r2");

        Assert.Empty(cluster.Settle().Operations);
        Assert.Null(cluster.Cluster["clone:proxy@b"].Journey);
    }

    [Fact]
    public void A_lost_node_lowers_no_health_and_the_follower_returns_after_its_instance()
    {
        ClonedCluster cluster = new ClonedCluster(Proxy() + Address).Start();

        Assert.Equal(["start service:ip b"], cluster.Lose("a").Operations);
        Assert.Equal(ServiceHealth.Off, HealthRules.OfRecord(cluster.Cluster["clone:proxy@a"], isQuarantined: false).Health);
        Assert.Equal(["start clone:proxy@a a", "stop service:ip b", "start service:ip a"], cluster.Return("a").Operations);
    }

    [Fact]
    public void A_follower_moves_for_a_preference_once_the_returned_node_has_its_instance()
    {
        ClonedCluster cluster = new ClonedCluster(Proxy() + """
            <service name='one' depend='clone:proxy'/><service name='two' depend='clone:proxy'/>
            <dependencies><dependency name='two'><target name='one' colocate='avoid'/></dependency></dependencies>
            """).Start().Lose("b").Lose("c");

        Assert.Equal(["start clone:proxy@b b", "stop service:two a", "start service:two b"], cluster.Return("b").Operations);
    }

    [Fact]
    public void The_priorities_of_a_domain_count_although_a_rule_excludes_its_best_member()
    {
        ClonedCluster cluster = new ClonedCluster("""
            <failoverdomains><failoverdomain name='acb' ordered='1'>
              <failoverdomainnode name='a' priority='1'/><failoverdomainnode name='c' priority='2'/>
              <failoverdomainnode name='b' priority='3'/>
            </failoverdomain></failoverdomains>
            <service name='mail' domain='acb' where='#uname ne a'/>
            """);

        Assert.Equal(("c", "b", "c"), (cluster.Start()["mail"], cluster.Lose("c")["mail"], cluster.Return("c")["mail"]));
    }

    [Fact]
    public void The_first_election_waits_a_while_for_a_node_that_has_not_reported()
    {
        ClonedCluster cluster = new ClonedCluster(ClonedCluster.Database, old: "c").Scores("10", "20", null).Start();
        Assert.Null(cluster["primary:db"]);

        cluster.Cluster.Now += TimeSpan.FromSeconds(20);

        Assert.Equal("b", cluster.Settle()["primary:db"]);
    }

    [Fact]
    public void A_follower_that_is_adopted_on_a_late_node_waits_there_for_its_instance()
    {
        ClonedCluster cluster = new(Proxy() + Address, old: "a");
        cluster.Cluster.At("clone:proxy@a", ServiceState.Stopped).Running("ip", "a").Now += TimeSpan.FromMinutes(10);
        cluster.Cluster.Since["a"] = cluster.Cluster.Now;
        Assert.Equal("a", cluster.Start()["ip"]);

        cluster.Cluster.Now += TimeSpan.FromMinutes(2);

        Assert.Equal("b", cluster.Settle()["ip"]);
    }

    [Fact]
    public void A_clone_that_runs_nowhere_is_down()
    {
        ClonedCluster cluster = new ClonedCluster(Proxy(" where='site eq east'")).Start();

        Assert.Equal(ServiceHealth.Down, HealthRules.OfRecord(cluster.Cluster["clone:proxy@a"], isQuarantined: false).Health);
    }

    [Fact]
    public void A_failed_instance_stops_only_the_followers_on_its_node()
    {
        ClonedCluster cluster = new ClonedCluster(Proxy() + Address).Start();

        cluster.Cluster.StatusFails("clone:proxy@b");
        Assert.Equal(["stop clone:proxy@b b", "start clone:proxy@b b"], cluster.Settle().Operations);

        cluster.Cluster.StatusFails("clone:proxy@a");
        Assert.Equal(["stop service:ip a", "stop clone:proxy@a a"], cluster.Settle().Operations.Take(2));
        Assert.Equal("b", cluster["ip"]);
        Assert.Equal("a", cluster["clone:proxy@a"]);
    }

    [Fact]
    public void A_drain_moves_the_follower_and_stops_the_instance()
    {
        ClonedCluster cluster = new ClonedCluster(Proxy() + Address).Start();

        cluster.Cluster.Drained.Add("a");

        Assert.Equal(["stop service:ip a", "stop clone:proxy@a a", "start service:ip b"], cluster.Settle(Cluster.Down("a")).Operations);
    }

    [Fact]
    public void Instances_do_not_keep_an_exclusive_service_from_a_node() =>
        Assert.Equal("a", new ClonedCluster(Proxy() + "<service name='big' exclusive='1'/>").Start().Settle()["big"]);

    [Fact]
    public void An_edit_restarts_one_instance_at_a_time_and_stops_at_one_that_fails()
    {
        ClonedCluster cluster = new ClonedCluster(Proxy()).Start();
        cluster.Failing.Add("start clone:proxy@b b");

        cluster.Cluster.InForce(2, Proxy(file: "/b"));

        Assert.Equal(
            ["stop clone:proxy@a a", "start clone:proxy@a a", "stop clone:proxy@b b", "start clone:proxy@b b", "stop clone:proxy@b b"],
            cluster.Settle(new PlacementEvent.ConfigurationChanged()).Operations);
        Assert.Equal("c", cluster["clone:proxy@c"]);
    }

    [Fact]
    public void A_service_leaves_a_node_that_breaks_its_rule_and_stops_if_all_do()
    {
        ClonedCluster cluster = new("<service name='mail' where='pingd gt 0'/><service name='other'/>");
        cluster.Set("a", "pingd", "1000").Set("b", "pingd", "1000").Start();

        Assert.Equal(["stop service:mail a", "start service:mail b"], cluster.Set("a", "pingd", "0").Settle().Operations);
        Assert.Equal(["stop service:mail b"], cluster.Set("b", "pingd", null).Settle().Operations);
        Assert.Contains("a: pingd is 0, and the rule is \"pingd gt 0\"", cluster.Cluster["mail"].Reason, StringComparison.Ordinal);
        Assert.Equal("c", cluster.Set("c", "pingd", "5").Settle()["mail"]);
    }

    [Fact]
    public void An_edit_that_adds_a_clone_and_requires_it_stops_nothing()
    {
        ClonedCluster cluster = new ClonedCluster("<service name='web'/>").Start();

        cluster.Cluster.InForce(2, Proxy() + """
            <service name='web'/>
            <dependencies><dependency name='web'><target name='clone:proxy' require='always'/></dependency></dependencies>
            """);

        Assert.DoesNotContain("stop service:web a", cluster.Settle(new PlacementEvent.ConfigurationChanged()).Operations);
    }

    [Fact]
    public void An_instance_that_an_edit_removes_stops_after_its_follower()
    {
        const string Domain = "<failoverdomain name='b' restricted='1'><failoverdomainnode name='b'/></failoverdomain></failoverdomains>";
        ClonedCluster cluster = new ClonedCluster(Proxy() + Address).Start();

        cluster.Cluster.InForce(2, Proxy(" domain='b'") + Address.Replace("</failoverdomains>", Domain, StringComparison.Ordinal));

        List<string> operations = cluster.Settle(new PlacementEvent.ConfigurationChanged()).Operations;
        Assert.Equal(["stop service:ip a", "stop clone:proxy@a a"], operations.Where(line => line[^1] == 'a'));
        Assert.Equal("b", cluster["ip"]);
    }

    [Fact]
    public void An_edit_stops_only_one_instance_while_a_dependency_is_missing()
    {
        const string Soft = " depend='store' depend_mode='soft'";
        ClonedCluster cluster = new ClonedCluster(Proxy(Soft) + "<service name='store'/>").Start();
        cluster.Cluster.Command("store", CommandKind.Disable);
        cluster.Settle();

        cluster.Cluster.InForce(2, Proxy(Soft, file: "/b") + "<service name='store'/>");

        Assert.Equal(["stop clone:proxy@a a"], cluster.Settle(new PlacementEvent.ConfigurationChanged()).Operations);
    }

    [Fact]
    public void A_preferred_rule_chooses_a_node_and_forbids_none()
    {
        ClonedCluster cluster = new ClonedCluster("<service name='web' prefer_where='site eq east'/>").Set("c", "site", "east").Start();

        Assert.Equal("c", cluster["web"]);
        Assert.Equal("a", cluster.Lose("c")["web"]);
    }

    [Fact]
    public void A_follower_moves_and_stops_with_an_ordinary_service()
    {
        ClonedCluster cluster = new ClonedCluster("""
            <service name='db'/><service name='backup'/>
            <dependencies><dependency name='backup'><target name='db' colocate='follow'/></dependency></dependencies>
            """).Start();

        cluster.Cluster.Command("db", CommandKind.Relocate, "c");
        Assert.Equal(["stop service:backup a", "stop service:db a", "start service:db c", "start service:backup c"],
            cluster.Settle().Operations);

        cluster.Cluster.Command("db", CommandKind.Disable);
        Assert.Equal(["stop service:backup c", "stop service:db c"], cluster.Settle().Operations);
    }

    [Fact]
    public void A_simulation_of_the_file_places_roles_and_followers()
    {
        Cluster cluster = new Cluster("a", "b", "c").InForce(1, ClonedCluster.Database + "<service name='ip' depend='primary:db'/>");

        Assert.Equal(["a", "b", "c", "a", "a"],
            OfflinePlanner.Plan(cluster.Configuration, [], []).Services.Select(plan => plan.Node?.Value));
    }

    private static string Proxy(string attributes = "", string file = "/a") =>
        $"<clone name='proxy'{attributes}><script name='proxy' file='{file}'/></clone>";
}
