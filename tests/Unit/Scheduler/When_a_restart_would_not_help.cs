using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core;

namespace Quorate.Tests.Unit.Scheduler;

public sealed class When_a_restart_would_not_help
{
    [Theory]
    [InlineData(RecoveryPolicy.Restart)]
    [InlineData(RecoveryPolicy.RestartDisable)]
    public void A_restart_policy_relocates(RecoveryPolicy policy)
    {
        Cluster cluster = new Cluster("a", "b").Service("s", recovery: policy, maxRestarts: 3).Running("s", "a");

        Assert.Equal("b", Recover(cluster));
    }

    [Fact]
    public void It_restarts_in_place_if_no_other_node_can_take_it()
    {
        Cluster cluster = new Cluster("a", "b").Service("s").Service("big", exclusive: 1).Running("s", "a").Running("big", "b");

        Assert.Equal("a", Recover(cluster));
    }

    [Fact]
    public void The_moves_count_toward_the_limit_of_restart_disable()
    {
        Cluster cluster = new Cluster("a", "b").Service("s", recovery: RecoveryPolicy.RestartDisable, maxRestarts: 1).Running("s", "a");
        Recover(cluster);

        Fail(cluster, "systemd:x");
        cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false);

        Assert.Equal(ServiceState.Disabled, cluster["s"].State);
    }

    private static Decision Fail(Cluster cluster, string resource) => cluster.Decide("s", new ServiceEvent.StatusFailed(new()
    {
        Service = cluster["s"].Name, Epoch = cluster["s"].Epoch, Resource = resource, NeedsAnotherNode = true,
        Node = cluster["s"].Owner.GetValueOrDefault(), Incarnation = cluster["s"].OwnerIncarnation.GetValueOrDefault(),
    }));

    /// <summary>Returns the node that runs the service afterwards.</summary>
    private static string? Recover(Cluster cluster, string resource = "systemd:x")
    {
        Fail(cluster, resource);
        if (cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false).Ordered() is null)
        {
            cluster.Place("s");
        }

        cluster.Ends("s", OperationOutcome.Succeeded);
        return cluster["s"].Owner?.Value;
    }
}
