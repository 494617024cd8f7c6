using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;
using Quorate.Scheduler.Core.Placement.Forecasts;

namespace Quorate.Tests.Unit.Scheduler;

/// <summary>Source: docs/placement.md.</summary>
public sealed class When_a_dependency_is_stopped
{
    private const string Database = """<service name="db"><script name="db" file="/db"/></service>""";
    private const string Application = """<service name="app" depend="db"><script name="app" file="/app"/></service>""";

    [Theory]
    [InlineData(CommandKind.Disable, "stop web c, stop app b, stop db a")]
    [InlineData(CommandKind.Stop, "stop web c, stop app b, stop db a")]
    [InlineData(CommandKind.Restart, "stop web c, stop app b, stop db a, start db a, start app b, start web c")]
    [InlineData(CommandKind.Relocate, "stop web c, stop app b, stop db a, start db b, start app b, start web c")]
    public void Its_hard_dependents_stop_first_and_return_to_their_nodes(CommandKind command, string steps)
    {
        Cluster cluster = Pair().Service("web", depend: "app").Running("web", "c")
            .Service("soft").Ties("soft", "db", Requirement.Start).Running("soft", "a");

        Playback played = new Playback(cluster).Command("db", command, command == CommandKind.Relocate ? "b" : null);

        Assert.Equal(steps, string.Join(", ", played.Steps));
        Assert.Equal(ResultCode.Success, Assert.Single(played.Answers).Result);
    }

    [Fact]
    public void Status_says_what_each_waits_for()
    {
        Cluster cluster = Pair();
        Playback played = new(cluster) { Hanging = { "stop app b" } };

        played.Command("db", CommandKind.Disable);
        string waiting = IncompleteServices.StatusReason(cluster["db"]);
        played.After(cluster.Ends("app", OperationOutcome.Succeeded, isRunning: false));

        Assert.EndsWith("waiting for service:app to stop first", waiting, StringComparison.Ordinal);
        Assert.Equal("stopped on b; it starts again when service:db runs", IncompleteServices.StatusReason(cluster["app"]));
    }

    [Fact]
    public void A_failback_stops_them_first()
    {
        Cluster cluster = new Cluster("a", "b", "c").Domain("d", "c(1) a(2)", ordered: true)
            .Service("db", "d").Service("app", depend: "db").Running("db", "a").Running("app", "b");

        Assert.Equal(["stop app b", "stop db a", "start db c", "start app b"], new Playback(cluster).Run(Cluster.Up("c")).Steps);
    }

    [Theory]
    [InlineData(Colocation.None)]
    [InlineData(Colocation.Always)]
    public void A_drain_interrupts_a_dependent_on_the_same_node_once(Colocation colocation)
    {
        Cluster cluster = new Cluster("a", "b").Service("db").Service("app").Ties("app", "db", Requirement.Always, colocation)
            .Running("db", "a").Running("app", "a");
        cluster.Drained.Add("a");

        Assert.Equal(["stop app a", "stop db a", "start db b", "start app b"], new Playback(cluster).Run(Cluster.Down("a")).Steps);
    }

    [Theory]
    [InlineData(false, "stop app b, stop db a, start db c, start app b")]
    [InlineData(true, "stop app b, stop db a")]
    public void A_shutdown_stops_them_first_even_under_a_lock(bool isLocked, string steps)
    {
        Cluster cluster = Pair();
        cluster.HandingOver.Add("a");
        cluster.IsLocked = isLocked;

        Assert.Equal(steps, string.Join(", ", new Playback(cluster).Run(Cluster.Down("a")).Steps));
    }

    [Fact]
    public void The_owner_is_told_that_a_stop_follows()
    {
        Cluster cluster = Pair();

        OperateService? notice = cluster.Command("db", CommandKind.Disable).Order();

        Assert.Equal((NodeAction.Probe, "a", true), (notice?.Action, notice?.Node.Value, notice?.AnnouncesStop));
        Assert.True(cluster["db"].PendingEpoch > notice?.Epoch);
    }

    [Fact]
    public void A_restart_in_maintenance_brings_them_back()
    {
        Cluster cluster = Pair();
        cluster.IsMaintenance = true;

        Playback played = new Playback(cluster).Command("db", CommandKind.Restart);

        Assert.Equal(["stop app b", "stop db a", "start db a", "start app b"], played.Steps);
    }

    [Theory]
    [InlineData("", "stop app b, stop db a")]
    [InlineData("""<service name="db" nfslock="1"><script name="db" file="/db"/></service>""", "stop app b, stop db a, start db a")]
    [InlineData("""<service name="db" nfslock="1"><script name="db" file="/db"/></service>""" + Application,
        "stop app b, stop db a, start db a, start app b")]
    public void An_edit_that_removes_or_replaces_it_stops_them_first(string edited, string steps)
    {
        Cluster cluster = new Cluster("a", "b").InForce(1, Database + Application).Running("db", "a").Running("app", "b");

        cluster.InForce(2, edited);

        Assert.Equal(steps, string.Join(", ", new Playback(cluster).Run(new PlacementEvent.Sweep()).Steps));
    }

    [Fact]
    public void A_migration_leaves_them_running()
    {
        Playback played = new Playback(Pair().Migratory("db")).Command("db", CommandKind.Migrate, "c");

        Assert.Equal(["migrate db c", "start db c"], played.Steps);
    }

    [Fact]
    public void A_recovery_does_not_wait_for_them()
    {
        Cluster cluster = Pair();

        Assert.Equal(["stop db a", "start db a"], new Playback(cluster).After(cluster.StatusFails("db")).Steps);
    }

    [Fact]
    public void A_refused_command_stops_none()
    {
        Playback played = new Playback(Pair().Node("c", NodeState.Left)).Command("db", CommandKind.Relocate, "c");

        Assert.Empty(played.Steps);
        Assert.True(Assert.Single(played.Answers).IsRefused);
    }

    [Theory]
    [InlineData("it is frozen")]
    [InlineData("it is parked")]
    [InlineData("its owner b is lost")]
    [InlineData("its stop on b is not verified")]
    public void A_dependent_that_cannot_stop_is_named_and_not_waited_for(string obstacle)
    {
        Cluster cluster = obstacle switch
        {
            "it is frozen" => Pair().With("app", record => record with { IsFrozen = true }),
            "it is parked" => Pair().Park("app"),
            "its owner b is lost" => Pair().Node("b", NodeState.Lost),
            _ => Pair(),
        };

        Playback played = new Playback(cluster) { Failing = { "stop app b" } }.Command("db", CommandKind.Disable);

        Assert.Equal(ServiceState.Disabled, cluster["db"].State);
        Assert.Contains($"its dependent service:app was not stopped first: {obstacle}", Assert.Single(played.Answers).Reasons);
    }

    [Fact]
    [Trait("Rule", "S13")]
    public void The_wait_for_a_hanging_dependent_ends_at_the_deadline()
    {
        Cluster cluster = Pair();
        Playback played = new Playback(cluster) { Hanging = { "stop app b" } }.Command("db", CommandKind.Disable);
        Assert.False(cluster.Decide("db", new ServiceEvent.DeadlineDue()).IsChanged);

        cluster.Now += TimeSpan.FromSeconds(45);
        played.After(cluster.Decide("db", new ServiceEvent.DeadlineDue()));

        Assert.Equal(["stop db a"], played.Steps);
        Assert.Contains("service:app did not stop within 45 s", Assert.Single(played.Answers).Reasons);
    }

    [Fact]
    public void The_loss_of_its_owner_ends_the_wait()
    {
        Cluster cluster = Pair();
        Playback played = new Playback(cluster) { Hanging = { "stop app b", "stop db a" } }.Command("db", CommandKind.Relocate);

        cluster.Node("a", NodeState.Lost);
        played.Run(Cluster.Down("a"));

        Assert.Equal((1, null), (cluster["db"].Pending?.Attempt, cluster["db"].Pending?.AwaitedDependents));
    }

    [Fact]
    public void A_forecast_shows_the_restart_of_a_dependent()
    {
        ForecastOutcome outcome = Forecast.Of(new ForecastInquiry
        {
            Situation = Pair().Placement,
            Causes = [],
            ChangeOf = static _ => null,
            Commands = [(CommandKind.Relocate, ServiceName.Parse("db"))],
        });

        Assert.Equal([ForecastAction.Restart, ForecastAction.Move], outcome.Services.Select(service => service.Action));
    }

    private static Cluster Pair() =>
        new Cluster("a", "b", "c").Service("db").Service("app", depend: "db").Running("db", "a").Running("app", "b");
}
