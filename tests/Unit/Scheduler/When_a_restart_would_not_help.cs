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
    public void It_reaches_every_node_before_it_returns_to_one()
    {
        Cluster cluster = new Cluster("a", "b", "c", "d").Service("s").Running("s", "a");

        Assert.Equal("bcda", string.Concat(Enumerable.Range(0, 4).Select(_ => Recover(cluster))));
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

    [Fact]
    public void A_request_check_moves_it_to_each_node_once_without_flapping()
    {
        Cluster cluster = new Cluster("a", "b", "c", "d", "e", "f", "g").Service("s").Running("s", "a");

        string owners = string.Concat(Enumerable.Range(0, 6).Select(_ => Recover(cluster, "check:x")));

        Assert.Equal("bcdefg", owners);
        Assert.Null(Fail(cluster, "check:x").Ordered());
        Assert.False(Fail(cluster, "check:x").IsChanged);
        Assert.True(cluster["s"] is { State: ServiceState.Started, IsFlapping: false, FailingCheck.IsExhausted: true });
    }

    [Fact]
    public void A_node_that_returns_is_tried_too()
    {
        Cluster cluster = new Cluster("a", "b").Node("b", NodeState.Left).Service("s").Running("s", "a");
        Recover(cluster, "check:x");
        Assert.Null(Fail(cluster, "check:x").Ordered());

        cluster.Node("b", NodeState.Online, life: 2);

        Assert.Equal("b", Recover(cluster, "check:x"));
    }

    [Fact]
    public void The_instance_of_a_clone_is_restarted_once()
    {
        const string Instance = "clone:s@a";
        Cluster cluster = new Cluster("a", "b").InForce(1, "<clone name='s'><script name='x' file='/x'/></clone>").Running(Instance, "a");

        Assert.Equal("a", Recover(cluster, "check:x", Instance));
        Assert.Null(Fail(cluster, "check:x", Instance).Ordered());
    }

    [Fact]
    public void A_report_that_a_success_has_overtaken_is_ignored()
    {
        Cluster cluster = new Cluster("a", "b").Service("s").Running("s", "a")
            .With("s", record => record with { Checks = new() { Result = CheckResult.Passed } });

        Assert.False(Fail(cluster, "check:x").IsChanged);
    }

    private static Decision Fail(Cluster cluster, string resource, string name = "s") =>
        cluster.Decide(name, new ServiceEvent.StatusFailed(new()
        {
            Service = cluster[name].Name, Epoch = cluster[name].Epoch, Resource = resource, NeedsAnotherNode = true,
            Node = cluster[name].Owner.GetValueOrDefault(), Incarnation = cluster[name].OwnerIncarnation.GetValueOrDefault(),
        }));

    /// <summary>Returns the node that runs the service afterwards.</summary>
    private static string? Recover(Cluster cluster, string resource = "systemd:x", string name = "s")
    {
        Fail(cluster, resource, name);
        if (cluster.Ends(name, OperationOutcome.Succeeded, isRunning: false).Ordered() is null)
        {
            cluster.Place(name);
        }

        cluster.Ends(name, OperationOutcome.Succeeded);
        return cluster[name].Owner?.Value;
    }
}
