using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;

namespace Quorate.Tests.Unit.Scheduler;

/// <summary>Source: docs/migration.md.</summary>
public sealed class When_a_service_may_have_been_started_by_hand
{
    private static readonly CopyFinding Undecided = Searches.Nothing with { Problem = "the monitor failed" };

    private readonly Cluster _cluster = Searches.Of("<service name='s'><ip address='10.0.0.1'/></service>").Running("s", "a");

    [Theory]
    [InlineData(CommandKind.Disable)]
    [InlineData(CommandKind.StopHold)]
    [InlineData(CommandKind.Stop)]
    public void Enable_adopts_the_copy(CommandKind off)
    {
        Enable(after: off);

        OperateService? order = _cluster.Find("s", Searches.Nothing, Searches.Whole, Searches.Nothing).Order();

        Assert.True(order is { Action: NodeAction.Start, Node.Value: "b", Adopts: true });
    }

    [Fact]
    public void A_failover_adopts_a_reported_copy()
    {
        Report("c");
        _cluster.Node("a", NodeState.Fenced).Place("s", Cluster.Down("a"));

        _cluster.Finds("s", "b", Searches.Nothing);
        OperateService? order = _cluster.Finds("s", "c", Searches.Whole).Order();

        Assert.True(order is { Node.Value: "c", Adopts: true });
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Copies_beside_which_it_has_run_do_not_prevent_its_recovery(bool areComplete)
    {
        CopyFinding copy = areComplete ? Searches.Whole : Searches.Part;
        Report("b");
        Report("c");
        _cluster.StatusFails("s");
        _cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false);

        Assert.Equal((NodeAction.Start, "a"), _cluster.Find("s", Searches.Nothing, copy, copy).Ordered());
    }

    [Fact]
    public void The_start_after_a_repeated_stop_searches_first()
    {
        _cluster.Command("s", CommandKind.Relocate, "b");
        _cluster.Ends("s", OperationOutcome.Failed);
        _cluster.Now += TimeSpan.FromMinutes(1);
        _cluster.Inventory("s", "a");
        _cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false);

        Assert.Equal(["a", "b", "c"], _cluster.Place("s").Searched());
    }

    [Fact]
    public void A_failover_without_a_reported_copy_is_not_delayed() =>
        Assert.Equal(NodeAction.Start, _cluster.Node("a", NodeState.Fenced).Place("s", Cluster.Down("a")).Order()?.Action);

    [Fact]
    public void The_recovery_after_a_freeze_searches_first()
    {
        _cluster.With("s", record => record with { IsFrozen = true, FailedResource = "ip:10.0.0.1" }).Command("s", CommandKind.Unfreeze);
        _cluster.StatusFails("s");

        Assert.Equal(["a", "b", "c"], _cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false).Searched());
    }

    [Fact]
    public void A_node_that_cannot_tell_does_not_prevent_the_start()
    {
        Enable();

        Assert.Equal(NodeAction.Start, _cluster.Find("s", Searches.Nothing, Undecided, Searches.Nothing).Order()?.Action);
    }

    [Fact]
    public void A_silent_node_delays_it_for_seconds()
    {
        Enable();
        _cluster.Find("s", Searches.Nothing, Searches.Nothing);

        _cluster.Now += TimeSpan.FromSeconds(15);

        Assert.Equal(NodeAction.Start, _cluster.Decide("s", new ServiceEvent.DeadlineDue()).Order()?.Action);
    }

    [Fact]
    public void A_node_that_has_reported_a_copy_must_tell()
    {
        Report("b");
        Enable();

        Decision decision = _cluster.Find("s", Searches.Nothing, Undecided, Searches.Nothing);

        Assert.Equal((null, ResultCode.Fail), (decision.Order(), decision.Answered("enable")));
    }

    [Theory]
    [InlineData(NodeState.Lost, null)]
    [InlineData(NodeState.Fenced, NodeAction.Start)]
    public void A_copy_on_a_lost_node_counts_until_that_is_fenced(NodeState state, NodeAction? action)
    {
        Report("c");
        _cluster.Node("c", state);
        Enable();

        Assert.Equal(action, _cluster.Find("s", Searches.Nothing, Searches.Nothing).Order()?.Action);
    }

    private void Report(string node) =>
        _cluster.Decide("s", new ServiceEvent.StraySurveyed(new(node), Cluster.Life(node), Searches.Whole.Running));

    private void Enable(CommandKind after = CommandKind.Disable)
    {
        _cluster.Command("s", after);
        _cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false);
        _cluster.Command("s", CommandKind.Enable, request: "enable");
        Assert.Null(_cluster.Place("s").Order());
    }
}
