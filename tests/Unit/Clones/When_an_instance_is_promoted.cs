using Quorate.Contracts;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Health;
using Quorate.Scheduler.Core.Placement;
using Quorate.Tests.Unit.Scheduler;

namespace Quorate.Tests.Unit.Clones;

public sealed class When_an_instance_is_promoted
{
    private const string Role = "primary:db";

    [Theory]
    [InlineData("990", "1001", "1000", "b")]
    [InlineData("-1", null, "0", "c")]
    [InlineData("5", "INFINITY", "-INFINITY", "b")]
    [InlineData(null, "-1000", "many", null)]
    public void The_scores_choose_it(string? a, string? b, string? c, string? primary)
    {
        ClonedCluster cluster = WithAddress().Scores(a, b, c).Start();

        Assert.Equal((primary, primary), (cluster[Role], cluster["ip"]));
    }

    [Fact]
    public void A_better_score_does_not_move_it() =>
        Assert.Empty(Running().Scores("1", "5000", "1").Settle(new PlacementEvent.QuorumFormed()).Operations);

    [Fact]
    public void It_waits_for_an_instance_that_is_still_starting()
    {
        Cluster cluster = WithAddress().Scores("1", null, null).Cluster.Running("clone:db@a", "a");

        cluster.Place("clone:db@b");

        Assert.Equal("waiting for clone:db@b to start before an instance is promoted", cluster.Place(Role).Reason);
    }

    [Theory]
    [InlineData("hard", "stop service:ip a", "stop primary:db a")]
    [InlineData("soft", "stop primary:db a", "stop service:ip a")]
    public void A_switchover_demotes_first_and_takes_the_follower_along(string mode, string first, string second)
    {
        ClonedCluster cluster = Running(mode);

        cluster.Cluster.Command(Role, CommandKind.Relocate, "b");

        Assert.Equal([first, second], cluster.Settle().Operations.Where(operation => operation.EndsWith(" a", StringComparison.Ordinal)));
        Assert.Equal(("b", "b"), (cluster[Role], cluster["ip"]));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_plan_that_demotes_it_does_not_start_a_follower_unawaited(bool isFollowerFirst)
    {
        const string Follower = "<service name='ip' depend='primary:db'/>";
        Cluster cluster = new ClonedCluster(isFollowerFirst ? Follower + ClonedCluster.Database : ClonedCluster.Database + Follower)
            .Scores("1", null, null).Cluster.Running("clone:db@a", "a").Running(Role, "a");
        cluster.Command("clone:db@a", CommandKind.Stop);

        Dictionary<string, ServicePlan> plans = cluster.Plan(new PlacementEvent.Sweep()).Services.ToDictionary(plan => plan.Service.Value);

        Assert.Equal(PlacementAction.Stop, plans[Role].Action);
        Assert.Equal(PlacementAction.LeaveAlone, plans["service:ip"].Action);
        Assert.Equal(TimeSpan.Zero, plans[Role].DependentsTimeout);
    }

    [Fact]
    public void A_drain_keeps_a_soft_follower_until_the_demotion()
    {
        ClonedCluster cluster = Running("soft");

        cluster.Cluster.Drained.Add("a");

        Assert.Equal("stop primary:db a", cluster.Settle(Cluster.Down("a")).Operations[0]);
        Assert.Equal(("c", "c", null), (cluster[Role], cluster["ip"], cluster["clone:db@a"]));
    }

    [Fact]
    public void A_switchover_to_an_instance_without_a_score_is_refused()
    {
        ClonedCluster cluster = Running().Set("b", "master-pg", "-1000");

        Decision decision = cluster.Cluster.Command(Role, CommandKind.Relocate, "b");

        Assert.Equal("b cannot take it: its promotion score is -1000; it stays on a", decision.Reason);
        Assert.Empty(cluster.Settle().Operations);
    }

    [Fact]
    [Trait("Rule", "S8")]
    public void No_other_is_promoted_before_the_lost_primary_is_fenced()
    {
        ClonedCluster cluster = Running();

        cluster.Cluster.Node("a", NodeState.Lost);

        Assert.Empty(cluster.Settle(Cluster.Down("a")).Operations);
        Assert.Equal(["start primary:db c", "start service:ip c"], cluster.Lose("a").Operations);
        Assert.Equal(["start clone:db@a a"], cluster.Return("a").Operations);
    }

    [Fact]
    [Trait("Rule", "S8")]
    public void No_other_is_promoted_after_a_demotion_that_is_not_verified()
    {
        ClonedCluster cluster = Running();
        cluster.Failing.Add("stop primary:db a");

        cluster.Cluster.Command(Role, CommandKind.Relocate, "b");

        Assert.Equal(["stop service:ip a", "stop primary:db a"], cluster.Settle().Operations);
    }

    [Fact]
    public void After_a_failed_promotion_the_new_scores_count()
    {
        ClonedCluster cluster = Running();
        cluster.Failing.Add("start primary:db c");
        cluster.OnOperation = operation => cluster.Scores(null, operation == "start primary:db c" ? null : "1", "1");

        Assert.Equal(["start primary:db c", "stop primary:db c"], cluster.Lose("a").Operations.Take(2));
        Assert.Equal("b", cluster[Role]);
    }

    [Fact]
    public void A_failed_primary_is_replaced_by_score_after_its_followers_have_stopped()
    {
        ClonedCluster cluster = Running().Set("a", "master-pg", null);

        cluster.Cluster.StatusFails(Role);

        Assert.Equal(["stop service:ip a", "stop primary:db a", "start primary:db c", "start service:ip c"], cluster.Settle().Operations);
    }

    [Fact]
    public void An_instance_that_is_found_promoted_is_the_only_candidate() => Assert.Equal(
        "b", WithAddress().Scores("9", null, "9").Set("b", "#state.pg", AttributeNames.FoundPromoted, untilReboot: true).Start()[Role]);

    [Fact]
    public void An_outdated_disk_is_not_promoted()
    {
        ClonedCluster cluster = new("<clone name='db' promotable='1'><ocf name='pg' agent='linbit:drbd' drbd_resource='r0'/></clone>");
        cluster.Scores("10000", "10000", null).Set("a", "drbd-up-to-date-r0", "1").Start();

        Assert.Null(cluster.Lose("a")[Role]);
        Assert.Equal("b", cluster.Set("a", "drbd-up-to-date-r0", null).Settle()[Role]);
    }

    [Fact]
    public void A_service_on_a_replica_leaves_when_that_is_promoted()
    {
        ClonedCluster cluster = new(ClonedCluster.Database + "<service name='reports' depend='replica:db'/>");

        Assert.Equal("b", cluster.Scores("9", "5", "1").Start()["reports"]);
        Assert.Equal(("b", "c"), (cluster.Lose("a")[Role], cluster["reports"]));
    }

    [Fact]
    public void An_edit_restarts_the_replicas_first_and_switches_over_once()
    {
        ClonedCluster cluster = Running();

        cluster.Cluster.InForce(2, Text("hard").Replace("name='pg'", "name='pg' pgport='5433'", StringComparison.Ordinal));

        List<string> stops = cluster.Settle(new PlacementEvent.ConfigurationChanged()).Operations.FindAll(line => line.Contains("stop"));
        Assert.Equal(["stop clone:db@b b", "stop clone:db@c c", "stop service:ip a", "stop primary:db a", "stop clone:db@a a"], stops);
        Assert.NotNull(cluster["ip"]);
    }

    [Fact]
    [Trait("Rule", "S8")]
    public void A_renamed_clone_is_not_promoted_while_the_old_primary_may_run()
    {
        ClonedCluster cluster = new ClonedCluster(ClonedCluster.Database).Scores("9", "5", "1").Start();
        cluster.Cluster.Command(Role, CommandKind.Freeze);

        cluster.Cluster.InForce(2, ClonedCluster.Database.Replace("'db'", "'new'", StringComparison.Ordinal));

        Assert.DoesNotContain(
            cluster.Settle(new PlacementEvent.ConfigurationChanged()).Operations,
            line => line.StartsWith("start primary:", StringComparison.Ordinal));
    }

    [Fact]
    public void An_adopting_cluster_waits_for_the_node_that_may_have_the_primary()
    {
        ClonedCluster cluster = WithAddress().Scores("9", null, "9");
        cluster.Cluster.Node("b", NodeState.Absent).Adopting.Add("a");

        Assert.Null(cluster.Start()[Role]);
    }

    [Fact]
    public void The_role_of_a_disabled_clone_is_off()
    {
        ClonedCluster cluster = Running();

        Array.ForEach(["a", "b", "c"], node => cluster.Cluster.Command($"clone:db@{node}", CommandKind.Disable));

        Assert.Equal(ServiceHealth.Off, HealthRules.OfRecord(cluster.Settle().Cluster[Role], isQuarantined: false).Health);
    }

    private static string Text(string mode) => ClonedCluster.Database + $"<service name='ip' depend='primary:db' depend_mode='{mode}'/>";

    private static ClonedCluster WithAddress(string mode = "hard") => new(Text(mode));

    private static ClonedCluster Running(string mode = "hard") => WithAddress(mode).Scores("1001", "990", "1000").Start();
}
