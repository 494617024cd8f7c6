using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;

namespace Quorate.Tests.Unit.Scheduler;

/// <summary>A pure rename stops and starts nothing. Where that is impossible, the old name stops before the new one starts.</summary>
public sealed class When_a_service_is_renamed
{
    private const string Disk = "<fs name='NAME' device='/dev/sdb1' mountpoint='/srv'/>";

    private static readonly PlacementEvent.Sweep Sweep = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_new_name_takes_over_on_the_same_node_and_the_old_name_retires_without_a_stop(bool isFrozen)
    {
        Cluster cluster = Running().With("web", record => record with { IsFrozen = isFrozen }).InForce(2, Service("shop"));

        Decision before = cluster.Place("web", Sweep);
        OperateService? order = cluster.Place("shop", Sweep).Order();
        Decision during = cluster.Place("web", Sweep);
        cluster.Ends("shop", OperationOutcome.Succeeded, isRunning: true);
        Decision after = cluster.Place("web", Sweep);

        Assert.True(order is { Action: NodeAction.Condstart, Node.Value: "n2", RenamedFrom.Value: "service:web", Epoch: > 5 });
        Assert.All([before, during, after], decision => Assert.Null(decision.Ordered()));
        Assert.Equal("n2", during.Next.Owner?.Value);
        Assert.True(cluster["web"] is { Owner: null, IsRemoved: true, IsFrozen: false });
        Assert.Equal(
            (ServiceState.Started, "n2", isFrozen), (cluster["shop"].State, cluster["shop"].Owner?.Value, cluster["shop"].IsFrozen));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_second_rename_stops_nothing_although_the_first_has_not_finished(bool isConfirmed)
    {
        Cluster cluster = Running().InForce(2, Service("zoo"));
        cluster.Place("zoo", Sweep);
        if (!isConfirmed)
        {
            Assert.Null(cluster.InForce(3, Service("shop")).Place("shop", Sweep).Ordered());
        }

        cluster.Ends("zoo", OperationOutcome.Succeeded, isRunning: true);
        OperateService? order = cluster.InForce(3, Service("shop")).Place("shop", Sweep).Order();
        cluster.Ends("shop", OperationOutcome.Succeeded, isRunning: true);

        Assert.True(order is { Action: NodeAction.Condstart, RenamedFrom.Value: "service:zoo" });
        Assert.All(["web", "zoo"], old => Assert.True(cluster.Place(old, Sweep).Next is { Owner: null, IsRemoved: true }));
    }

    [Fact]
    public void A_refusal_leads_to_a_verified_stop_and_then_a_start_on_the_same_node()
    {
        Cluster cluster = Running().InForce(2, Service("shop"));
        cluster.Place("shop", Sweep);

        cluster.Ends("shop", OperationOutcome.Refused);

        AssertRestarts(cluster);
    }

    [Fact]
    public void An_agent_that_may_depend_on_its_name_is_restarted_and_the_plan_says_why()
    {
        const string Daemon = "<apache name='NAME'/>";
        Cluster cluster = Running(Daemon).InForce(2, Service("shop", Daemon));

        Decision planned = cluster.Place("shop", Sweep);

        Assert.Contains("stops first because the agent of apache:web depends on a name", planned.Reason, StringComparison.Ordinal);
        AssertRestarts(cluster);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_lost_owner_is_fenced_before_the_new_name_starts(bool isLostDuringRename)
    {
        Cluster cluster = Running().InForce(2, Service("shop"));
        if (isLostDuringRename)
        {
            cluster.Place("shop", Sweep);
        }

        cluster.Node("n2", NodeState.Lost).Place("shop", Sweep);
        PlacementAction whileLost = cluster.PlanOf("shop", Sweep).Action;
        cluster.Node("n2", NodeState.Fenced);

        Assert.Equal(isLostDuringRename ? PlacementAction.AwaitFencing : PlacementAction.LeaveAlone, whileLost);
        Assert.Equal("n1", cluster.PlanOf("shop", Sweep).Node?.Value);
    }

    [Fact]
    public void A_disabled_service_stays_disabled()
    {
        Cluster cluster = Running();
        cluster.Command("web", CommandKind.Disable);
        cluster.Ends("web", OperationOutcome.Succeeded, isRunning: false);

        cluster.InForce(2, Service("shop")).Place("web", Sweep);
        cluster.Place("shop", Sweep);
        cluster.Place("web", Sweep);

        Assert.True(cluster["web"].IsRemoved);
        Assert.Null(cluster.Place("shop").Ordered());
        Assert.Equal(ServiceState.Disabled, cluster["shop"].State);
    }

    [Fact]
    public void A_disable_whose_stop_timed_out_holds_for_the_new_name()
    {
        Cluster cluster = Running();
        cluster.Command("web", CommandKind.Disable);
        OperationEnded timedOut = Cluster.Report(cluster["web"], OperationOutcome.Failed) with { IsVerificationTimedOut = true };
        cluster.Decide("web", new ServiceEvent.OperationEnded(timedOut));

        cluster.InForce(2, Service("shop")).Place("shop", Sweep);

        Assert.Equal(ServiceState.Disabled, cluster["shop"].State);
    }

    [Fact]
    public void A_dependent_keeps_running()
    {
        const string Dependent = "<service name='app' depend='service:NAME'><script name='app' file='/opt/app'/></service>";
        Cluster cluster = Nodes().InForce(1, Service("web") + Dependent.Replace("NAME", "web", StringComparison.Ordinal))
            .Running("web", "n2").Running("app", "n1")
            .InForce(2, Service("shop") + Dependent.Replace("NAME", "shop", StringComparison.Ordinal));

        Assert.Equal(PlacementAction.Condstart, cluster.PlanOf("app", Sweep).Action);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_guest_is_taken_over_even_if_it_was_removed_first(bool isRemovedFirst)
    {
        Cluster cluster = Nodes().InForce(1, "<vm name='a' xmlfile='/vms/g.xml'/>").Running("vm:a", "n2");
        if (isRemovedFirst)
        {
            cluster.InForce(2, "").Place("vm:a", Sweep);
        }

        Decision renamed = cluster.InForce(3, "<vm name='b' xmlfile='/vms/g.xml'/>").Place("vm:b", Sweep);
        cluster.Ends("vm:b", OperationOutcome.Succeeded, isRunning: true);
        cluster.Place("vm:a");

        Assert.Equal((NodeAction.Condstart, "n2"), renamed.Ordered());
        Assert.True(cluster["vm:a"] is { Owner: null, Hold: null, IsRemoved: true });
    }

    [Fact]
    public void Renamed_resources_need_one_condstart_and_restart_only_if_the_node_refuses_it()
    {
        Cluster cluster = Running().InForce(2, Service("web", Disk.Replace("NAME", "data", StringComparison.Ordinal)));

        Decision first = cluster.Place("web", Sweep);
        cluster.Ends("web", OperationOutcome.Refused);
        cluster.Now += TimeSpan.FromHours(1);
        Decision second = cluster.Place("web", Sweep);

        Assert.Equal((NodeAction.Condstart, "n2"), first.Ordered());
        Assert.Equal((NodeAction.Condstop, "n2"), second.Ordered());
        Assert.Contains("n2 refused to rename them", second.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_frozen_service_that_cannot_be_taken_over_stays_frozen(bool isRefused)
    {
        Cluster cluster = Running().With("web", record => record with { IsFrozen = true }).InForce(2, Service("shop"));
        cluster.Node("n2", isRefused ? NodeState.Online : NodeState.Lost).Place("shop", Sweep);
        if (isRefused)
        {
            cluster.Ends("shop", OperationOutcome.Refused);
        }

        cluster.Node("n2", NodeState.Fenced);

        Assert.Equal(PlacementAction.LeaveAlone, cluster.PlanOf("shop", Sweep).Action);
        Assert.True(cluster["shop"].IsFrozen);
    }

    [Fact]
    public void A_guest_that_may_have_migrated_to_an_offline_node_does_not_boot_under_its_new_name()
    {
        Cluster cluster = Nodes().InForce(1, "<vm name='a' xmlfile='/vms/g.xml'/>").Running("vm:a", "n1").Node("n2", NodeState.Left)
            .With("vm:a", record => record with
            {
                State = ServiceState.Stopped, Owner = null, OwnerIncarnation = null, UnverifiedTarget = Cluster.N("n2"),
            })
            .InForce(2, "<vm name='b' xmlfile='/vms/g.xml'/>");

        cluster.Place("vm:b", Sweep);

        Assert.Null(cluster.Place("vm:b", Sweep).Next.Owner);
        Assert.Equal("n2", cluster["vm:b"].UnverifiedTarget?.Value);
        Assert.True(cluster.Place("vm:a", Sweep).Next.IsRemoved);
        Assert.Equal((NodeAction.Stop, "n2"), cluster.Node("n2", NodeState.Online).Place("vm:b", Sweep).Ordered());
    }

    [Fact]
    public void Nor_does_it_boot_if_the_rename_comes_with_another_change_until_an_operator_confirms_the_stop()
    {
        Cluster cluster = Nodes().InForce(1, "<vm name='a' xmlfile='/vms/g.xml'/>").Running("vm:a", "n1").Node("n2", NodeState.Left)
            .With("vm:a", record => record with
            {
                State = ServiceState.Stopped, Owner = null, OwnerIncarnation = null, UnverifiedTarget = Cluster.N("n2"),
            })
            .InForce(2, "<vm name='b' xmlfile='/vms/g.xml' migrate='pause'/>");

        cluster.Place("vm:a", Sweep);
        ServicePlan waiting = cluster.PlanOf("vm:b", Sweep);
        cluster.Command("vm:a", CommandKind.ConfirmStopped, "n2");

        Assert.Contains("quorate disable vm:a --confirm-stopped n2", waiting.Reason, StringComparison.Ordinal);
        Assert.Equal((PlacementAction.LeaveAlone, PlacementAction.Start), (waiting.Action, cluster.PlanOf("vm:b", Sweep).Action));
    }

    private static Cluster Nodes() => new("n1", "n2") { Searching = { "n1", "n2" } };

    private static void AssertRestarts(Cluster cluster)
    {
        Assert.Equal((NodeAction.Stop, "n2"), cluster.Place("web", Sweep).Ordered());
        Assert.Null(cluster.Place("shop", Sweep).Ordered());
        cluster.Ends("web", OperationOutcome.Succeeded, isRunning: false);
        Assert.Equal("n2", cluster.PlanOf("shop", Sweep).Node?.Value);
    }

    private static string Service(string name, string resources = Disk) =>
        $"<service name='NAME'>{resources}</service>".Replace("NAME", name, StringComparison.Ordinal);

    private static Cluster Running(string resources = Disk) =>
        Nodes().InForce(1, Service("web", resources)).Running("web", "n2");
}
