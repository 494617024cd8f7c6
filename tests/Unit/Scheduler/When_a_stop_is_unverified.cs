using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;

namespace Quorate.Tests.Unit.Scheduler;

public sealed class When_a_stop_is_unverified
{
    private readonly Cluster _cluster = new Cluster("a", "b", "c").Service("s").Running("s", "a");

    [Theory]
    [InlineData(CommandKind.Relocate, "c", "c")]
    [InlineData(CommandKind.Restart, null, "a")]
    [InlineData(CommandKind.Stop, null, null)]
    [InlineData(CommandKind.Disable, null, null)]
    public void A_timed_out_stop_is_repeated_and_the_command_continues(CommandKind command, string? target, string? owner)
    {
        _cluster.Command("s", command, target);
        Assert.NotNull(FailStop(isTimedOut: true).Answered());
        Assert.Null(_cluster.Inventory("s", "a").Order());

        Repeat();
        FailStop(isTimedOut: true);
        Repeat();
        Assert.Null(_cluster.Place("s").Order());
        Decision stopped = _cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false);

        Assert.Equal((null, null), (stopped.Answered(), stopped.Next.Hold));
        Assert.Equal(owner, _cluster.Place("s").Ordered()?.Node);
    }

    [Fact]
    public void The_pause_doubles_up_to_a_minute_and_the_service_fails_only_once()
    {
        _cluster.StatusFails("s");
        FailStop(isTimedOut: true);
        DateTimeOffset failedAt = _cluster["s"].Since;
        List<double> pauses = [];

        for (int attempt = 0; attempt < 6; attempt++)
        {
            pauses.Add((_cluster["s"].Hold!.ProbeAt!.Value - _cluster.Now).TotalSeconds);
            Repeat();
            Assert.Empty(FailStop(isTimedOut: attempt % 2 == 0).Effects.OfType<Effect.Raise>());
        }

        Assert.Equal([5, 10, 20, 40, 60, 60], pauses);
        Assert.Equal((ServiceState.Failed, failedAt), (_cluster["s"].State, _cluster["s"].Since));
        Assert.Contains("the stop is repeated", _cluster["s"].Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void The_stop_after_a_failed_start_is_repeated_and_the_next_node_is_tried()
    {
        _cluster.Command("s", CommandKind.Relocate, "b");
        _cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false);
        _cluster.Place("s");
        _cluster.Ends("s", OperationOutcome.Failed);
        FailStop(isTimedOut: true);

        Repeat("b");
        _cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false);

        Assert.Equal((NodeAction.Start, "c"), _cluster.Place("s").Ordered());
    }

    [Fact]
    public void A_late_result_from_a_lost_node_does_not_undo_a_disable()
    {
        _cluster.StatusFails("s");
        FailStop(isTimedOut: true);
        Repeat();
        OperationEnded late = Cluster.Report(_cluster["s"], OperationOutcome.Succeeded, isRunning: false);

        _cluster.Node("a", NodeState.Lost).Command("s", CommandKind.Disable);
        _cluster.Decide("s", new ServiceEvent.OperationEnded(late));

        Assert.Equal(ServiceState.Disabled, _cluster["s"].State);
    }

    [Fact]
    public void The_stop_of_a_service_that_was_disabled_meanwhile_is_repeated_too()
    {
        _cluster.StatusFails("s");
        FailStop(isTimedOut: true);
        Repeat();
        _cluster.Command("s", CommandKind.Disable);
        Assert.Equal(ResultCode.Warning, FailStop(isTimedOut: true).Answered());

        Repeat();
        FailStop();
        Repeat();
        _cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false);

        Assert.Equal((ServiceState.Disabled, null), (_cluster["s"].State, _cluster["s"].Hold));
    }

    [Fact]
    public void A_repetition_that_hangs_does_not_delay_a_confirmation()
    {
        _cluster.StatusFails("s");
        FailStop(isTimedOut: true);
        Repeat();

        Decision confirmed = _cluster.Command("s", CommandKind.ConfirmStopped, "a");

        Assert.Equal((ResultCode.Success, true), (confirmed.Answered(), confirmed.Order()!.IsConfirmedStopped));
        Assert.True(confirmed.Next is { State: ServiceState.Disabled, Hold: null, Pending: null, Journey: null });
    }

    [Fact]
    public void A_timeout_does_not_replace_fencing()
    {
        _cluster.Fenced("a").StatusFails("s");

        Decision failed = FailStop(isTimedOut: true, requestsFencing: true);

        Assert.Equal(("a", null), (failed.Fences()?.Node.Value, failed.Next.Hold));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Recovery_continues_when_the_node_is_fenced_during_the_retries(bool isRepeating)
    {
        _cluster.StatusFails("s");
        FailStop(isTimedOut: true);
        if (isRepeating)
        {
            Repeat();
        }

        _cluster.Node("a", NodeState.Fenced).Decide("s", new ServiceEvent.OwnerEnded(new("a"), Cluster.Life("a")));

        Assert.Equal((NodeAction.Start, "b"), _cluster.Place("s").Ordered());
    }

    [Fact]
    public void Recovery_waits_for_the_end_of_maintenance()
    {
        _cluster.StatusFails("s");
        FailStop(isTimedOut: true);

        _cluster.IsMaintenance = true;
        _cluster.Now += TimeSpan.FromMinutes(1);
        Assert.Null(_cluster.Inventory("s", "a").Order());
        _cluster.IsMaintenance = false;
        Assert.Equal((NodeAction.Stop, "a"), _cluster.Inventory("s", "a").Ordered());
    }

    [Fact]
    public void A_stop_that_returned_an_error_is_repeated_and_the_relocation_goes_on()
    {
        _cluster.Command("s", CommandKind.Relocate, "b");
        FailStop();
        _cluster.Now += TimeSpan.FromSeconds(5);

        Assert.Equal((NodeAction.Stop, "a"), _cluster.Inventory("s", "a").Ordered());
        _cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false);
        Assert.Equal((NodeAction.Start, "b"), _cluster.Place("s").Ordered());
    }

    [Fact]
    public void An_operator_who_disables_the_service_is_not_disturbed_by_further_stops()
    {
        _cluster.StatusFails("s");
        FailStop();
        _cluster.Command("s", CommandKind.Disable);
        FailStop();
        _cluster.Now += TimeSpan.FromHours(1);

        Assert.Null(_cluster.Inventory("s", "a").Order());
        Assert.Equal(ResultCode.Warning, _cluster.Command("s", CommandKind.StopHold, request: "r2").Answered("r2"));
    }

    [Fact]
    public void A_confirmation_is_sent_to_the_node_until_it_arrives()
    {
        _cluster.StatusFails("s");
        FailStop();

        OperateService first = _cluster.Command("s", CommandKind.ConfirmStopped, "a").Order()!;
        OperateService second = _cluster.Inventory("s", "a").Order()!;

        Assert.True(first.IsConfirmedStopped && second.IsConfirmedStopped && second.Epoch > first.Epoch);
        Assert.Equal((ServiceState.Disabled, null), (_cluster["s"].State, _cluster["s"].Hold));
        Assert.False(_cluster.Inventory("s", "b").Order()!.IsConfirmedStopped);
    }

    [Fact]
    public void A_waiting_stop_shows_its_reason_and_takes_a_confirmation_without_releasing_the_owner()
    {
        long epoch = _cluster.Command("s", CommandKind.Relocate, "b").Order()!.Epoch;
        InventoryEntry entry = new() { Service = _cluster["s"].Name, Epoch = epoch, IsRunning = true, IsBusy = true };
        ServiceEvent.InventoryReported waiting = new(new("a"), Cluster.Life("a"), entry with { StopWaitReason = "hook" });

        Assert.Equal("waiting for the stop on a: hook", _cluster.Decide("s", waiting).Next.Reason);
        Assert.Equal(ResultCode.Again, _cluster.Command("s", CommandKind.ConfirmStopped, "b", "r2").Answered("r2"));
        OperateService resent = _cluster.Command("s", CommandKind.ConfirmStopped, "a", "r3").Order()!;

        Assert.Equal((epoch, true, false), (resent.Epoch, resent.TrustsScripts, resent.IsConfirmedStopped));
        Assert.Equal("a", _cluster["s"].Owner?.Value);
        Assert.True(_cluster.Decide("s", waiting).Order()!.TrustsScripts);
        Assert.Equal(ResultCode.Success, _cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false).Answered("r3"));
        Assert.Equal(ServiceState.Disabled, _cluster["s"].State);
    }

    [Fact]
    public void A_confirmation_does_not_cover_the_next_run()
    {
        _cluster.StatusFails("s");
        FailStop();
        _cluster.Command("s", CommandKind.ConfirmStopped, "a");

        _cluster.Command("s", CommandKind.Enable, "a", "r2");
        _cluster.Place("s");
        _cluster.Ends("s", OperationOutcome.Succeeded);

        Assert.Null(_cluster.Inventory("s", "a").Order());
        Assert.False(_cluster.StatusFails("s").Order()!.IsConfirmedStopped);
    }

    [Fact]
    public void Self_fence_uses_the_fence_device_of_a_node_that_cannot_reset_itself()
    {
        _cluster.Fenced("a").StatusFails("s");

        Assert.Equal("a", FailStop(requestsFencing: true).Fences()?.Node.Value);
        _cluster.Now += TimeSpan.FromSeconds(2);
        Assert.NotNull(_cluster.Decide("s", new ServiceEvent.DeadlineDue()).Fences());
    }

    private Decision FailStop(bool isTimedOut = false, bool requestsFencing = false)
    {
        OperationEnded failed = Cluster.Report(_cluster["s"], OperationOutcome.Failed);
        return _cluster.Decide(
            "s", new ServiceEvent.OperationEnded(failed with { IsVerificationTimedOut = isTimedOut, RequestsFencing = requestsFencing }));
    }

    private void Repeat(string node = "a")
    {
        _cluster.Now += TimeSpan.FromMinutes(1);
        Assert.Equal((NodeAction.Stop, node), _cluster.Inventory("s", node).Ordered());
    }
}
