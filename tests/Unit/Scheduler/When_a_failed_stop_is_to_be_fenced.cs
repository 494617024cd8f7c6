using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;

namespace Quorate.Tests.Unit.Scheduler;

/// <summary>Source: DESIGN 3, S6, S8 and S11; <c>on_stop_failure="fence"</c>.</summary>
[Trait("Rule", "S6")]
[Trait("Rule", "S11")]
public sealed class When_a_failed_stop_is_to_be_fenced
{
    [Fact]
    public void Its_node_is_fenced_and_it_keeps_its_owner_until_then()
    {
        Cluster cluster = Moving();

        Decision decision = cluster.Ends("s", OperationOutcome.Failed, isRunning: true);

        FenceNode fence = Assert.IsType<FenceNode>(decision.Fences());
        Assert.Equal(("a", Cluster.Life("a")), (fence.Node.Value, fence.Incarnation));
        Assert.Equal("service:s: could not verify the stop on a", fence.Reason);
        Assert.Equal(("a", Cluster.Life("a"), null), (decision.Next.Owner?.Value, decision.Next.OwnerIncarnation, decision.Next.Hold));
        Assert.Equal("could not verify the stop on a; fencing was requested (see quorate fence log a)", decision.Next.Reason);
        Assert.Empty(decision.Raised());
        Assert.Null(decision.Answered());
        Assert.Null(cluster.Place("s").Order());
    }

    /// <summary>The order may be lost. The request is the same for the same stop: asked for twice, the node is fenced once.</summary>
    [Fact]
    public void It_is_asked_for_again_while_nothing_comes_of_it()
    {
        Cluster cluster = Moving();
        FenceNode first = cluster.Ends("s", OperationOutcome.Failed).Fences()!;
        Assert.False(cluster.Ends("s", OperationOutcome.Failed).IsChanged);
        cluster.Now += TimeSpan.FromMinutes(2);

        Decision again = cluster.Decide("s", new ServiceEvent.DeadlineDue());

        Assert.Equal((first.RequestId, first.Incarnation), (again.Fences()?.RequestId, again.Fences()?.Incarnation));
        Assert.Null(again.Order());
        Assert.False(cluster.Decide("s", new ServiceEvent.DeadlineDue()).IsChanged);
    }

    [Fact]
    public void Its_devices_have_their_minute_however_long_the_stop_took_to_fail()
    {
        const int deadlines = 5;
        Cluster cluster = Moving();
        for (int passed = 0; passed < deadlines; passed++)
        {
            cluster.Now += TimeSpan.FromMinutes(2);
            cluster.Decide("s", new ServiceEvent.DeadlineDue());
        }
        cluster.Ends("s", OperationOutcome.Failed);
        cluster.Now += TimeSpan.FromMinutes(2);

        Decision next = cluster.Decide("s", new ServiceEvent.DeadlineDue());

        Assert.NotNull(next.Fences());
        Assert.Null(next.Order());
    }

    /// <summary>Its devices fail and the order is given up (#1122): who asked has to hear of it.</summary>
    [Fact]
    public void After_a_minute_whoever_waits_is_told_what_to_do_and_it_keeps_its_owner()
    {
        Cluster cluster = Moving();
        cluster.Ends("s", OperationOutcome.Failed);

        Decision decision = AfterAMinute(cluster);

        Assert.Equal(ResultCode.FencePending, decision.Answered());
        Assert.Equal(
            "could not verify the stop on a, and a is not fenced yet (see quorate fence log a); retrying the stop", cluster["s"].Reason);
        Assert.Equal(("a", Cluster.Life("a")), (cluster["s"].Owner?.Value, cluster["s"].OwnerIncarnation));
        Assert.Null(cluster.Place("s").Order());
        cluster.Node("a", NodeState.Fenced);
        cluster.Decide("s", new ServiceEvent.OwnerEnded(new("a"), Cluster.Life("a")));
        Assert.Equal((NodeAction.Start, "b"), cluster.Place("s").Ordered());
    }

    /// <summary>The same request never begins a fencing anew that was given up; what kept the service from stopping may be over.</summary>
    [Fact]
    [Trait("Rule", "S8")]
    public void A_node_that_is_online_and_not_fenced_is_ordered_to_stop_it_again_and_the_proof_frees_it()
    {
        Cluster cluster = Moving();
        OperationEnded first = Cluster.Report(cluster["s"], OperationOutcome.Succeeded, isRunning: false);
        cluster.Ends("s", OperationOutcome.Failed);

        Decision again = AfterAMinute(cluster);

        Assert.Equal((NodeAction.Stop, "a"), again.Ordered());
        Assert.Equal((first.Epoch + 1, Cluster.Life("a")), (again.Order()?.Epoch, again.Order()?.Incarnation));
        Assert.Null(again.Fences());
        Assert.False(cluster.Decide("s", new ServiceEvent.OperationEnded(first)).IsChanged);
        Assert.Null(cluster.Place("s").Order());
        Assert.Null(cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false).Next.Owner);
        Assert.Equal((NodeAction.Start, "b"), cluster.Place("s").Ordered());
    }

    /// <summary>It fails now, whatever the node was to be fenced for before: quorum knows the old request, and would do nothing.</summary>
    [Fact]
    public void A_stop_that_fails_again_has_its_node_fenced_by_a_request_of_its_own()
    {
        Cluster cluster = Moving();
        FenceNode first = cluster.Ends("s", OperationOutcome.Failed).Fences()!;
        AfterAMinute(cluster);

        FenceNode? second = cluster.Ends("s", OperationOutcome.Failed).Fences();

        Assert.Equal(Cluster.Life("a"), second?.Incarnation);
        Assert.NotEqual(first.RequestId, second?.RequestId);
        Assert.Equal("a", cluster["s"].Owner?.Value);
        Assert.Equal((NodeAction.Stop, "a"), AfterAMinute(cluster).Ordered());
    }

    /// <summary>Nobody can stop anything there: its devices go on trying, and the order may have been lost.</summary>
    [Fact]
    public void A_lost_node_is_not_ordered_to_stop_it_again()
    {
        Cluster cluster = Moving();
        FenceNode first = cluster.Ends("s", OperationOutcome.Failed).Fences()!;
        cluster.Node("a", NodeState.Lost);

        Decision decision = AfterAMinute(cluster);

        Assert.Equal(first.RequestId, decision.Fences()?.RequestId);
        Assert.Null(decision.Order());
    }

    /// <summary>Who asked for the stop was answered before it was proven, and still wants it stopped.</summary>
    [Theory]
    [InlineData(CommandKind.Stop, ServiceState.Stopped)]
    [InlineData(CommandKind.StopHold, ServiceState.Stopped)]
    [InlineData(CommandKind.Disable, ServiceState.Disabled)]
    public void What_an_operator_stopped_stays_so_when_the_second_stop_is_proven(CommandKind command, ServiceState state)
    {
        Cluster cluster = Two(StopFailurePolicy.Fence).Fenced("a", "b").Running("s", "a");
        cluster.Command("s", command);
        cluster.Ends("s", OperationOutcome.Failed);
        Assert.Equal(ResultCode.FencePending, AfterAMinute(cluster).Answered());

        cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false);

        Assert.Null(cluster.Place("s").Order());
        Assert.Equal((state, null), (cluster["s"].State, cluster["s"].Owner));
    }

    /// <summary>That nothing holds it would be no answer: it may run there, and starts nowhere else.</summary>
    [Fact]
    public void An_operators_word_that_it_is_stopped_is_put_off()
    {
        Cluster cluster = Moving();
        cluster.Ends("s", OperationOutcome.Failed);

        Decision word = cluster.Command("s", CommandKind.ConfirmStopped, "a", "r2");

        Assert.Equal((ResultCode.Again, false), (word.Answered("r2"), word.IsChanged));
        Assert.Equal("the stop on a is not verified yet and will be retried; stop any remaining resources there", word.Reason);
    }

    /// <summary>Lost is not ended: only what the membership calls fenced lets it start elsewhere.</summary>
    [Fact]
    [Trait("Rule", "S8")]
    public void It_starts_elsewhere_once_its_node_has_ended()
    {
        Cluster cluster = Moving();
        cluster.Ends("s", OperationOutcome.Failed);
        cluster.Node("a", NodeState.Lost);
        Assert.Equal(PlacementAction.AwaitFencing, cluster.PlanOf("s", Cluster.Down("a")).Action);
        cluster.Node("a", NodeState.Fenced);

        cluster.Decide("s", new ServiceEvent.OwnerEnded(new("a"), Cluster.Life("a")));

        Assert.Equal((NodeAction.Start, "b"), cluster.Place("s").Ordered());
        Assert.Equal(ResultCode.Success, cluster.Ends("s", OperationOutcome.Succeeded).Answered());
    }

    [Fact]
    public void A_disable_that_waited_is_answered_and_nothing_starts()
    {
        Cluster cluster = Moving();
        cluster.Ends("s", OperationOutcome.Failed);
        Decision disable = cluster.Command("s", CommandKind.Disable, request: "r2");
        Assert.Equal("an operator asked for it (disable); waiting for a to be fenced", disable.Next.Reason);
        cluster.Node("a", NodeState.Fenced);

        Decision ended = cluster.Decide("s", new ServiceEvent.OwnerEnded(new("a"), Cluster.Life("a")));

        Assert.Equal((ServiceState.Disabled, ResultCode.Success), (ended.Next.State, ended.Answered("r2")));
        Assert.Equal((null, null), (ended.Next.Owner, ended.Next.Pending));
    }

    /// <summary>A failed start whose clean-up failed too: the same, and the start goes on elsewhere.</summary>
    [Fact]
    public void A_failed_start_that_cannot_be_cleaned_up_goes_on_elsewhere()
    {
        Cluster cluster = Two(StopFailurePolicy.Fence).Fenced("a").At("s", ServiceState.Disabled);
        cluster.Command("s", CommandKind.Enable);
        cluster.Place("s");
        cluster.Ends("s", OperationOutcome.Failed);

        Assert.Equal("a", cluster.Ends("s", OperationOutcome.Failed).Fences()?.Node.Value);
        cluster.Node("a", NodeState.Fenced);
        cluster.Decide("s", new ServiceEvent.OwnerEnded(new("a"), Cluster.Life("a")));

        Assert.Equal((NodeAction.Start, "b"), cluster.Place("s").Ordered());
        Assert.Equal(ResultCode.Success, cluster.Ends("s", OperationOutcome.Succeeded).Answered());
    }

    /// <summary>Without a device, or without the option, there is nothing that could end the incarnation: it is held (scenario 36).</summary>
    [Theory]
    [InlineData(StopFailurePolicy.Fence, false)]
    [InlineData(StopFailurePolicy.Hold, true)]
    public void Without_a_device_or_by_default_it_is_held(StopFailurePolicy policy, bool hasDevice)
    {
        Cluster cluster = Two(policy).Fenced(hasDevice ? ["a", "b"] : ["b"]).Running("s", "a");
        cluster.Command("s", CommandKind.Relocate, "b");

        Decision decision = cluster.Ends("s", OperationOutcome.Failed);

        Assert.Null(decision.Fences());
        Assert.Equal((ServiceState.Failed, Cluster.Life("a")), (decision.Next.State, decision.Next.Hold?.Incarnation));
        Assert.Equal([12], decision.Raised());
    }

    /// <summary>The device was taken out of the configuration meanwhile: it would wait for ever.</summary>
    [Fact]
    public void It_is_held_when_the_device_is_gone_by_the_time_it_is_asked_for_again()
    {
        Cluster cluster = Moving();
        cluster.Ends("s", OperationOutcome.Failed);
        Cluster without = Two(StopFailurePolicy.Fence).With("s", _ => cluster["s"]);
        without.Now += TimeSpan.FromMinutes(2);

        Assert.Equal((NodeAction.Stop, "a"), without.Decide("s", new ServiceEvent.DeadlineDue()).Ordered());
        Assert.Equal(Cluster.Life("a"), without.Ends("s", OperationOutcome.Failed).Next.Hold?.Incarnation);
    }

    /// <summary>The sixth attempt, where a fence device would have decided.</summary>
    private static Decision AfterAMinute(Cluster cluster)
    {
        for (int attempt = 2; attempt < 6; attempt++)
        {
            cluster.Now += TimeSpan.FromMinutes(2);
            Decision decision = cluster.Decide("s", new ServiceEvent.DeadlineDue());
            Assert.Equal((null, null), (decision.Answered(), decision.Order()));
            Assert.NotNull(decision.Fences());
        }

        cluster.Now += TimeSpan.FromMinutes(2);
        return cluster.Decide("s", new ServiceEvent.DeadlineDue());
    }

    private static Cluster Two(StopFailurePolicy policy) => new Cluster("a", "b").Service("s", onStopFailure: policy);

    private static Cluster Moving()
    {
        Cluster cluster = Two(StopFailurePolicy.Fence).Fenced("a", "b").Running("s", "a");
        cluster.Command("s", CommandKind.Relocate, "b");
        return cluster;
    }
}
