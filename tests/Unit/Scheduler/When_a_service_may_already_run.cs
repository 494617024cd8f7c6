using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;
using static Quorate.Tests.Unit.Scheduler.Searches;

namespace Quorate.Tests.Unit.Scheduler;

[Trait("Rule", "S9")]
public sealed class When_a_service_may_already_run
{
    private const string Web = """<service name="web"><ip address="10.0.0.1"/></service>""";
    private const string Guest = """<vm name="g"/>""";
    private const string Domain = """
        <failoverdomains><failoverdomain name="d" restricted="1"><failoverdomainnode name="a"/></failoverdomain></failoverdomains>
        """;

    private static readonly FoundResource Hook = new() { Resource = "script:hook", MayBeHook = true };

    [Fact]
    public void The_first_start_waits_for_every_online_node()
    {
        Cluster cluster = Of(Web);

        Decision placed = cluster.Place("web");
        Decision second = cluster.Find("web", Nothing, Nothing);
        Decision last = cluster.Finds("web", "c", Nothing);

        Assert.Equal(["a", "b", "c"], placed.Searched());
        Assert.Null(placed.Order() ?? second.Order());
        Assert.True(last.Order() is { Action: NodeAction.Start, Node.Value: "a", Epoch: 1, Attempt: 1, Adopts: false });
    }

    [Theory]
    [InlineData(CommandKind.Disable, ServiceState.Disabled)]
    [InlineData(CommandKind.Stop, ServiceState.Stopped)]
    [InlineData(CommandKind.StopHold, ServiceState.Stopped)]
    public void A_command_during_the_search_withdraws_the_start_and_orders_no_stop(CommandKind kind, ServiceState state)
    {
        Cluster cluster = Of(Web);
        cluster.Place("web");

        Decision stopped = cluster.Command("web", kind);
        Decision late = cluster.Find("web", Nothing, Nothing, Nothing);

        Assert.Null(stopped.Order() ?? late.Order());
        Assert.Single(stopped.Effects.OfType<Effect.Answer>());
        Assert.Equal(state, cluster["web"].State);
        Assert.True(cluster["web"] is { Owner: null, Pending: null, Journey: null });
        cluster.Command("web", CommandKind.Enable, request: "r2");
        Assert.Equal(["a", "b", "c"], cluster.Place("web").Searched());
    }

    [Theory]
    [InlineData(Web, "web", false)]
    [InlineData(Guest, "vm:g", true)]
    [InlineData("""<service name="web"><ocf name="g" agent="heartbeat:VirtualDomain" config="/g.xml"/></service>""", "web", true)]
    public void A_failover_searches_only_for_a_guest(string rm, string name, bool searches)
    {
        Cluster cluster = Of(rm).Running(name, "a").Node("a", NodeState.Fenced);

        Decision placed = cluster.Place(name, Cluster.Down("a"));

        Assert.Equal(searches ? "bc" : "", string.Concat(placed.Searched()));
        Assert.Equal(searches, placed.Order() is null);
    }

    [Theory]
    [InlineData("10.0.0.1", false)]
    [InlineData("10.0.0.2", true)]
    public void Every_node_must_tell_only_if_the_resources_of_a_stopped_service_changed(string address, bool isRequired)
    {
        Cluster cluster = Of(Web).Running("web", "a");
        cluster.Command("web", CommandKind.Disable);
        cluster.Ends("web", OperationOutcome.Succeeded, isRunning: false);
        cluster.InForce(2, Web.Replace("10.0.0.1", address, StringComparison.Ordinal));

        cluster.Command("web", CommandKind.Enable, request: "r2");
        cluster.Place("web");

        Assert.Equal(isRequired, cluster.Find("web", Nothing, Nothing with { Problem = "no result" }, Nothing).Order() is null);
    }

    [Theory]
    [InlineData("""<clone name="db"><ocf name="db" agent="heartbeat:Dummy"/></clone>""", "clone:db@a", ServiceState.Disabled)]
    [InlineData(Guest, "vm:g", ServiceState.Stopping)]
    public void Disabling_during_a_later_search_stops_a_guest_but_no_instance(string rm, string name, ServiceState state)
    {
        Cluster cluster = Of(rm).Running(name, "a");
        cluster.Command(name, CommandKind.Disable);
        cluster.Ends(name, OperationOutcome.Succeeded, isRunning: false);
        cluster.Command(name, CommandKind.Enable, request: "r2");
        Assert.NotEmpty(cluster.Place(name).Searched());

        cluster.Command(name, CommandKind.Disable, request: "r3");

        Assert.Equal(state, cluster[name].State);
    }

    [Fact]
    public void Recovery_adopts_a_guest_that_was_migrated_by_hand()
    {
        Cluster cluster = Of(Guest).Running("vm:g", "a");
        cluster.StatusFails("vm:g");
        cluster.Ends("vm:g", OperationOutcome.Succeeded, isRunning: false);

        Decision found = cluster.Find("vm:g", Nothing, Whole, Nothing);
        cluster.Ends("vm:g", OperationOutcome.Succeeded, isRunning: true);

        Assert.True(found.Order() is { Action: NodeAction.Start, Node.Value: "b", Adopts: true });
        Assert.True(cluster["vm:g"] is { State: ServiceState.Started, Owner.Value: "b", Reason: "adopted on b", OwedSearch: null });
    }

    [Fact]
    public void A_copy_outside_the_domain_is_adopted_and_then_moved()
    {
        Cluster cluster = Of(Domain + Web.Replace("\"web\"", "\"web\" domain=\"d\"", StringComparison.Ordinal));
        cluster.Place("web");
        cluster.Find("web", Nothing, Nothing, Whole);

        Decision adopted = cluster.Ends("web", OperationOutcome.Succeeded, isRunning: true);

        Assert.True(adopted.SeeksPlacement());
        Assert.Equal((NodeAction.Stop, "c"), cluster.Place("web").Ordered());
    }

    [Theory]
    [InlineData(null, "on b (ip:1) and c (ip:1); stop it on all nodes but one")]
    [InlineData("libvirt is down", "c cannot tell whether the service runs there (libvirt is down)")]
    public void A_blocked_start_tells_the_waiting_command_and_is_retried_later(string? problem, string reason)
    {
        Cluster cluster = Of(Web);
        cluster.Command("web", CommandKind.Enable);
        cluster.Place("web");

        Decision blocked = cluster.Find("web", Nothing, Whole, problem is null ? Whole : Nothing with { Problem = problem });
        ServicePlan early = cluster.PlanOf("web", new PlacementEvent.Sweep());
        cluster.Now += TimeSpan.FromSeconds(5);

        Assert.Equal(ResultCode.Fail, blocked.Answered());
        Assert.True(blocked.Next is { State: ServiceState.Stopped, Owner: null, LastOwner: null });
        Assert.Contains(reason, blocked.Next.Reason, StringComparison.Ordinal);
        Assert.Equal((PlacementAction.LeaveAlone, blocked.Next.Reason), (early.Action, early.Reason));
        Assert.Equal(["a", "b", "c"], cluster.Place("web", new PlacementEvent.Sweep()).Searched());
    }

    [Fact]
    public void A_copy_on_a_node_that_left_blocks_until_an_operator_confirms()
    {
        Cluster cluster = Of(Web);
        cluster.Place("web");
        cluster.Find("web", Nothing, Whole, Whole);
        cluster.Node("c", NodeState.Left).Place("web", Cluster.Down("c"));

        Decision blocked = cluster.Find("web", Nothing, Nothing);
        cluster.Command("web", CommandKind.ConfirmStopped, "c");
        cluster.Command("web", CommandKind.Enable, request: "r2");
        cluster.Place("web");

        Assert.Contains("quorate disable web --confirm-stopped c", blocked.Next.Reason, StringComparison.Ordinal);
        Assert.Equal((NodeAction.Start, "a"), cluster.Find("web", Nothing, Nothing).Ordered());
    }

    [Theory]
    [InlineData("", true)]
    [InlineData(" domain=\"d\"", false)]
    public void A_partial_copy_is_completed_only_where_the_service_may_run(string domain, bool isAllowed)
    {
        Cluster cluster = Of(Domain + Web.Replace("\"web\"", $"\"web\"{domain}", StringComparison.Ordinal));
        cluster.Place("web");
        cluster.Find("web", Nothing, Part, Nothing);
        cluster.Place("web");

        Decision decision = cluster.Find("web", Nothing, Part, Nothing);

        Assert.Equal(isAllowed, decision.Order() is { Action: NodeAction.Start, Node.Value: "b", Adopts: false });
        Assert.Equal(!isAllowed, decision.Next is { Owner: null, RetryAt: not null });
    }

    [Theory]
    [InlineData(false, false, true)]
    [InlineData(true, true, true)]
    [InlineData(true, false, false)]
    public void A_script_that_runs_everywhere_is_disregarded_unless_it_may_be_the_daemon(bool isAlone, bool survivedStop, bool starts)
    {
        Cluster cluster = Of(Web);
        cluster.Place("web");
        CopyFinding finding = Nothing with { Running = [Hook with { SurvivedStop = survivedStop }], IsComplete = isAlone };

        Decision decision = cluster.Find("web", finding, finding, finding);

        Assert.Equal(starts, decision.Order() is { Adopts: false });
        Assert.Equal(!starts, decision.Next.Reason.Contains("__trust_stop", StringComparison.Ordinal));
    }

    [Fact]
    public void A_refused_adoption_stops_nothing()
    {
        Cluster cluster = Of(Web);
        cluster.Place("web");
        cluster.Find("web", Nothing, Whole, Nothing);

        Decision refused = cluster.Ends("web", OperationOutcome.Refused);

        Assert.Null(refused.Order());
        Assert.True(refused.Next is { State: ServiceState.Stopped, Owner: null, RetryAt: not null, OwedSearch: not null });
    }

    [Fact]
    public void A_silent_node_is_asked_again_until_it_is_lost()
    {
        Cluster cluster = Of(Web);
        cluster.Place("web");
        cluster.Find("web", Nothing, Nothing);

        cluster.Now += TimeSpan.FromSeconds(2);
        Decision again = cluster.Decide("web", new ServiceEvent.DeadlineDue());
        cluster.Node("c", NodeState.Lost).Now += TimeSpan.FromSeconds(4);

        Assert.Equal(["c"], again.Searched());
        Assert.Equal((NodeAction.Start, "a"), cluster.Decide("web", new ServiceEvent.DeadlineDue()).Ordered());
    }

    [Fact]
    public void An_online_node_that_stays_silent_blocks_the_start()
    {
        Cluster cluster = Of(Web);
        cluster.Place("web");
        cluster.Find("web", Nothing, Nothing);

        cluster.Now += TimeSpan.FromMinutes(2);

        Assert.Contains("c did not report", cluster.Decide("web", new ServiceEvent.DeadlineDue()).Next.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_finding_of_an_earlier_search_is_ignored()
    {
        Cluster cluster = Of(Web);
        cluster.Place("web");

        Decision decision = cluster.Decide("web", new ServiceEvent.CopySearched(new("a"), Cluster.Life("a"), Nothing));

        Assert.False(decision.IsChanged);
    }

    [Fact]
    public void An_older_executor_is_not_asked()
    {
        Cluster cluster = Of(Web);
        cluster.Searching.Remove("c");

        Assert.Equal(["a", "b"], cluster.Place("web").Searched());
        Assert.Equal((NodeAction.Start, "a"), cluster.Find("web", Nothing, Nothing).Ordered());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_node_that_has_not_joined_blocks_a_first_start_only_during_an_adoption(bool isAdopting)
    {
        Cluster cluster = Of(Web).Node("c", NodeState.Absent);
        cluster.Adopting.UnionWith(isAdopting ? ["a"] : []);
        cluster.Place("web");

        Decision decision = cluster.Find("web", Nothing, Nothing);

        Assert.Equal(isAdopting, decision.Order() is null);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_service_without_autostart_is_adopted_but_never_started(bool isComplete)
    {
        Cluster cluster = Of(Web.Replace("\"web\"", "\"web\" autostart=\"0\"", StringComparison.Ordinal));
        cluster.Place("web");
        cluster.Reports("web", "a");
        cluster.Place("web");

        Decision decision = cluster.Find("web", isComplete ? Whole : Part, Nothing, Nothing);

        Assert.Equal(isComplete ? true : null, decision.Order()?.Adopts);
        Assert.Equal(isComplete ? ServiceState.Starting : ServiceState.Disabled, decision.Next.State);
    }

    [Fact]
    public void A_joining_node_stops_its_copy_of_a_service_that_has_an_owner()
    {
        Cluster cluster = Of(Web).Running("web", "a");

        Assert.Equal(["c"], cluster.Reports("web", "c").Strays());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_reported_guest_is_stopped_only_if_its_owner_still_runs_it(bool runsOnOwner)
    {
        Cluster cluster = Of(Guest).Running("vm:g", "a");

        Decision reported = cluster.Reports("vm:g", "c");
        Decision checkedOwner = cluster.Finds("vm:g", "a", (runsOnOwner ? Whole : Nothing) with { IsJournaled = true });

        Assert.Empty(reported.Strays());
        Assert.Equal(["a"], reported.Searched());
        Assert.Equal(runsOnOwner ? "c" : "", string.Concat(checkedOwner.Strays()));
    }

    [Fact]
    public void Another_node_cannot_respond_with_the_incarnation_of_the_owner()
    {
        Cluster cluster = Of(Guest).Running("vm:g", "a");
        cluster.Reports("vm:g", "c");
        CopyFinding finding = Whole with { IsJournaled = true, Epoch = cluster["vm:g"].Epoch };

        Assert.Empty(cluster.Decide("vm:g", new ServiceEvent.CopySearched(new("b"), Cluster.Life("a"), finding)).Strays());
    }
}
