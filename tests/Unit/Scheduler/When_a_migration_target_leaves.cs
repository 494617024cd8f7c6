using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;

using static Quorate.Tests.Unit.Scheduler.Guests;

namespace Quorate.Tests.Unit.Scheduler;

/// <summary>libvirt accepts a guest after the node's incarnation has ended.</summary>
[Trait("Rule", "S8")]
public sealed class When_a_migration_target_leaves
{
    [Theory]
    [InlineData("before the result")]
    [InlineData("before the takeover")]
    [InlineData("with the source")]
    [InlineData("with an unknown result")]
    public void The_guest_starts_only_after_the_target_has_verified_a_stop(string when)
    {
        Cluster cluster = Interrupted(when);

        Assert.Null(Evaluate(cluster).Ordered());
        Assert.Equal((ServiceState.Stopped, null), (cluster[Vm].State, cluster[Vm].Journey));
        Assert.Contains("--confirm-stopped b", cluster[Vm].Reason, StringComparison.Ordinal);

        cluster.Node("b", NodeState.Online, 2);
        Assert.Equal((NodeAction.Stop, "b"), Evaluate(cluster).Ordered());
        cluster.Ends(Vm, OperationOutcome.Succeeded, isRunning: false);
        Assert.Equal(NodeAction.Start, Evaluate(cluster).Ordered()?.Action);
    }

    [Theory]
    [InlineData("a", ResultCode.Invalid, null)]
    [InlineData("b", ResultCode.Success, NodeAction.Start)]
    public void Only_a_confirmation_for_the_target_releases_the_guest(string node, ResultCode result, NodeAction? next)
    {
        Cluster cluster = Interrupted("before the result");
        Evaluate(cluster);

        Assert.Equal(ResultCode.Warning, cluster.Command(Vm, CommandKind.Disable, request: "r2").Answered("r2"));
        Assert.Equal(result, cluster.Command(Vm, CommandKind.ConfirmStopped, node, "r3").Answered("r3"));
        cluster.Command(Vm, CommandKind.Enable, request: "r4");

        Assert.Equal(next, Evaluate(cluster).Ordered()?.Action);
    }

    [Fact]
    public void After_the_takeover_the_guest_fails_over_at_once()
    {
        Cluster cluster = Moving();
        cluster.Ends(Vm, OperationOutcome.Succeeded, isRunning: false);
        cluster.Ends(Vm, OperationOutcome.Succeeded, isRunning: true);

        End(cluster, "b");

        Assert.Equal((NodeAction.Start, "a"), Evaluate(cluster).Ordered());
    }

    [Fact]
    public void A_guest_that_stayed_on_the_source_is_not_affected()
    {
        Cluster cluster = Moving();
        End(cluster, "b");

        cluster.Ends(Vm, OperationOutcome.Failed, isRunning: true, exitCode: 150);

        Assert.Equal((ServiceState.Started, "a", null), (cluster[Vm].State, cluster[Vm].Owner?.Value, cluster[Vm].UnverifiedTarget));
    }

    private static Cluster Interrupted(string when)
    {
        Cluster cluster = Moving();
        if (when == "before the takeover")
        {
            cluster.Ends(Vm, OperationOutcome.Succeeded, isRunning: false);
        }

        End(cluster, "b");
        switch (when)
        {
            case "before the result":
                cluster.Ends(Vm, OperationOutcome.Succeeded, isRunning: false);
                break;
            case "with the source":
                End(cluster, "a");
                cluster.Node("a", NodeState.Online, 2);
                break;
            case "with an unknown result":
                cluster.Ends(Vm, OperationOutcome.Failed, isRunning: false, exitCode: 1);
                cluster.Ends(Vm, OperationOutcome.Succeeded, isRunning: false);
                break;
        }

        return cluster;
    }

    private static void End(Cluster cluster, string node) =>
        cluster.Node(node, NodeState.Fenced).Decide(Vm, new ServiceEvent.OwnerEnded(new(node), Cluster.Life(node)));

    private static Decision Evaluate(Cluster cluster)
    {
        cluster.Now += TimeSpan.FromMinutes(11);
        return cluster.Keep(Vm, Lifecycle.Apply(cluster.Situation(Vm), cluster.PlanOf(Vm, new PlacementEvent.Sweep())));
    }
}
