using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Quorum.Core;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;

namespace Quorate.Tests.Unit.Scheduler;

public sealed class When_a_service_is_banned
{
    [Fact]
    public void It_leaves_the_node_and_fails_back_when_the_ban_expires()
    {
        Cluster cluster = Running();

        cluster.Decide("s", new ServiceEvent.CommandReceived(CommandKind.Ban, "r1", new("a")) { Argument = "7200" });
        cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false);
        cluster.Settle(Cluster.Up("a"));

        Assert.Equal("b", cluster["s"].Owner?.Value);
        Assert.EndsWith("from a until 2026-01-01 02:00:00Z", IncompleteServices.StatusReason(cluster["s"]), StringComparison.Ordinal);
        Assert.Equal(ResultCode.Domain, cluster.Command("s", CommandKind.Relocate, "a").Answered());
        cluster.Now += TimeSpan.FromHours(2);
        cluster.Settle(new PlacementEvent.Sweep());
        Assert.Equal(("a", null), (cluster["s"].Owner?.Value, cluster["s"].Bans));
    }

    [Fact]
    public void A_failover_waits_until_the_ban_is_lifted()
    {
        Cluster cluster = Running();
        Assert.Equal(ResultCode.Success, cluster.Command("s", CommandKind.Ban, "b").Answered());

        cluster.Node("a", NodeState.Fenced).Settle(Cluster.Down("a"));

        Assert.Null(cluster["s"].Owner);
        Assert.Contains("quorate unban s --node b", cluster["s"].Reason, StringComparison.Ordinal);
        cluster.Command("s", CommandKind.Unban, "b");
        cluster.Settle(new PlacementEvent.Sweep());
        Assert.Equal("b", cluster["s"].Owner?.Value);
    }

    [Theory]
    [InlineData(CommandKind.Ban, ResultCode.Relocated)]
    [InlineData(CommandKind.Freeze, ResultCode.Frozen)]
    public void One_that_cannot_move_is_neither_stopped_nor_banned(CommandKind earlier, ResultCode expected)
    {
        Cluster cluster = Running();
        cluster.Command("s", earlier, "b");

        Decision refused = cluster.Command("s", CommandKind.Ban, "a");

        Assert.Equal((expected, false), (refused.Answered(), refused.IsChanged));
    }

    [Fact]
    public void It_returns_if_no_other_node_can_start_it()
    {
        Cluster cluster = Running();
        cluster.Command("s", CommandKind.Ban, "a");
        cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false);
        cluster.Place("s");
        cluster.Ends("s", OperationOutcome.Failed);
        cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false);

        Assert.Equal((NodeAction.Start, "a"), cluster.Place("s").Ordered());
        Assert.Equal(ResultCode.Relocated, cluster.Ends("s", OperationOutcome.Succeeded).Answered());
        Assert.Equal(PlacementAction.LeaveAlone, cluster.PlanOf("s", new PlacementEvent.Sweep()).Action);
    }

    [Fact]
    public void A_guest_migrates()
    {
        Cluster cluster = Guests.Guest();

        cluster.Command(Guests.Vm, CommandKind.Ban, "a");

        Assert.Equal((NodeAction.Receive, "b"), cluster.Place(Guests.Vm).Ordered());
    }

    private static Cluster Running() => new Cluster("a", "b").Domain("d", "a(1) b(2)", ordered: true).Service("s", "d").Running("s", "a");
}
