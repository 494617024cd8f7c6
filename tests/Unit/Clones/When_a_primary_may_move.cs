using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Clones;
using Quorate.Scheduler.Core.Health;
using Quorate.Scheduler.Core.Placement;
using Quorate.Tests.Unit.Scheduler;

namespace Quorate.Tests.Unit.Clones;

public sealed class When_a_primary_may_move
{
    private const string Role = "primary:db";
    private const string Address = "<service name='ip' depend='primary:db'/>";

    [Theory]
    [InlineData("-1")]
    [InlineData(null)]
    public void It_moves_when_its_agent_withdraws_its_score(string? score) =>
        Assert.Equal("c", Running().Set("a", "master-pg", score).Settle()["ip"]);

    [Fact]
    public void With_the_policy_relocate_a_failed_primary_moves_and_a_failed_instance_returns()
    {
        string clone = ClonedCluster.Database.Replace("promotable", "recovery='relocate' promotable", StringComparison.Ordinal);
        ClonedCluster cluster = new ClonedCluster(clone + Address).Scores("9", "1", "8").Start();
        cluster.Cluster.StatusFails(Role);
        cluster.Cluster.StatusFails("clone:db@b");

        Assert.Equal("c", cluster.Settle()["ip"]);
        cluster.Cluster.Now += TimeSpan.FromMinutes(1);
        Assert.Equal("b", cluster.Settle()["clone:db@b"]);
    }

    [Fact]
    public void A_withdrawn_primary_without_a_successor_stays_and_is_degraded()
    {
        ClonedCluster cluster = Running().Scores("-1", "-1", null).Settle();

        Assert.Empty(cluster.Operations);
        Assert.Equal(ServiceHealth.Degraded, HealthRules.OfRecord(cluster.Cluster[Role], isQuarantined: false).Health);
        Assert.Null(cluster.Set("a", "master-pg", "5").Settle().Cluster[Role].NoSuccessor);
    }

    [Fact]
    public void A_follower_that_starts_nowhere_tries_each_node_once()
    {
        ClonedCluster cluster = Running();
        cluster.Failing.UnionWith(["start service:ip a", "start service:ip b", "start service:ip c"]);
        List<string> promotions = [];
        cluster.OnOperation = operation =>
        {
            cluster.Cluster.Now += TimeSpan.FromMilliseconds(100);
            promotions.AddRange(operation.StartsWith("start primary", StringComparison.Ordinal) ? [operation[^1..]] : []);
        };

        cluster.Cluster.StatusFails("ip");
        for (int hour = 0; hour < 3; hour++)
        {
            cluster.Settle().Cluster.Now += TimeSpan.FromHours(1);
        }

        Assert.Equal(["c", "b"], promotions);
    }

    [Fact]
    public void It_does_not_stop_one_follower_for_another()
    {
        ClonedCluster cluster = Running(Address + "<service name='web' depend='primary:db' where='#uname eq a'/>");
        cluster.Failing.Add("start service:ip a");

        cluster.Cluster.StatusFails("ip");

        Assert.Equal("a", cluster.Settle()["web"]);
    }

    [Fact]
    public void Neither_a_follower_nor_a_drain_promotes_a_replica_that_is_far_behind()
    {
        ClonedCluster cluster = Running("<service name='ip' depend='primary:db' where='port ne 0'/>").Scores("1001", "10", "10");

        cluster.Set("a", "port", "0").Settle().Cluster.Drained.Add("a");

        Assert.Equal("a", cluster.Settle(Cluster.Down("a"))[Role]);
        Assert.Equal("b", cluster.Set("b", "master-pg", "990").Settle()["ip"]);
    }

    [Theory]
    [InlineData("ip", "its follower service:ip is frozen")]
    [InlineData("clone:db@b", "its instance is frozen")]
    public void A_switchover_does_not_touch_what_is_frozen(string frozen, string objection)
    {
        Cluster cluster = Running().Cluster;

        cluster.Command(frozen, CommandKind.Freeze);

        Assert.Equal($"b cannot take it: {objection}; it stays on a", cluster.Command(Role, CommandKind.Relocate, "b").Reason);
    }

    [Fact]
    public void It_fails_back_after_a_restart_of_the_preferred_instance()
    {
        ClonedCluster cluster = new ClonedCluster(
            "<failoverdomains><failoverdomain name='home'><failoverdomainnode name='a'/></failoverdomain></failoverdomains>"
            + ClonedCluster.Database.Replace("promotable", "primary_domain='home' promotable", StringComparison.Ordinal));
        cluster.Scores("5", "5", "1").Start().OnOperation = _ => cluster.Cluster.Now += TimeSpan.FromSeconds(1);

        cluster.Cluster.Command("clone:db@a", CommandKind.Restart);

        Assert.Equal("b", cluster.Settle()[Role]);
        cluster.Cluster.Now += TimeSpan.FromMinutes(1);
        Assert.Equal("a", cluster.Settle()[Role]);
    }

    [Fact]
    public void It_moves_for_the_follower_of_a_follower()
    {
        ClonedCluster cluster = Running(Address + "<service name='web' where='port ne 0'/>"
            + "<dependencies><dependency name='service:web'><target name='service:ip' colocate='follow'/></dependency></dependencies>");

        Assert.Equal("c", cluster.Set("a", "port", "0").Settle()["web"]);
    }

    [Fact]
    public void After_a_failed_promotion_the_old_primary_competes_by_its_score()
    {
        ClonedCluster cluster = Running();
        cluster.Failing.Add("start primary:db b");

        cluster.Cluster.Command(Role, CommandKind.Relocate, "b");

        Assert.Equal("a", cluster.Settle()[Role]);
    }

    [Theory]
    [InlineData("10", "1000", "a")]
    [InlineData("10", "10", "a")]
    [InlineData("10", null, "a")]
    [InlineData("1000", null, "b")]
    public void A_better_uplink_promotes_no_replica_that_is_behind(string b, string? c, string primary)
    {
        ClonedCluster cluster = Running("<service name='ip' depend='primary:db' move_where='highest pingd'/>").Scores("10000", b, c);

        Assert.Equal(primary, cluster.Set("b", "pingd", "1").Settle()["ip"]);
    }

    [Fact]
    public void A_role_with_a_colocation_is_elected_by_score() => Assert.Equal("b", new ClonedCluster(ClonedCluster.Database
        + "<service name='x'/><dependencies><dependency name='service:x'><target name='primary:db' colocate='never'/></dependency>"
        + "</dependencies>").Scores("1", "9", "5").Start()[Role]);

    [Fact]
    public void An_instance_that_its_agent_has_banned_stops() => Assert.Equal(
        ["stop clone:db@b b"], Running().Set("b", "banned-pg", "1").Settle().Operations);

    [Theory]
    [InlineData("5", 0, ResultCode.Success)]
    [InlineData(null, 10, null)]
    [InlineData(null, 60, ResultCode.Fail)]
    public void A_restart_of_the_clone_succeeds_only_with_a_primary(string? score, int seconds, ResultCode? expected)
    {
        Cluster cluster = new ClonedCluster(ClonedCluster.Database).Scores(score, null, null).Start().Cluster;
        PlacementSituation situation = new()
        {
            Configuration = cluster.Configuration, Membership = cluster.Membership, Services = [.. cluster.Records.Values],
            Now = cluster.Now,
        };
        CommandAnswered part = new() { RequestId = "1", Operation = "1", Result = ResultCode.Success, Code = 0, Reasons = [] };

        var next = new CloneCommand("r", new("clone:db"), CommandKind.Restart, IsRolling: false)
            .Next(situation, [part, part, part], cluster.Now.AddSeconds(-seconds));

        Assert.Equal(expected, next.Result?.Result);
    }

    private static ClonedCluster Running(string services = Address) =>
        new ClonedCluster(ClonedCluster.Database + services).Scores("1001", "990", "1000").Start();
}
