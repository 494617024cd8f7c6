using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;

namespace Quorate.Tests.Unit.Scheduler;

public sealed class When_a_service_flaps
{
    [Theory]
    [InlineData(RecoveryPolicy.Restart, "a")]
    [InlineData(RecoveryPolicy.Relocate, "b")]
    public void Recovery_backs_off_from_the_fifth_failure_and_keeps_its_policy(RecoveryPolicy policy, string owner)
    {
        Cluster cluster = new Cluster("a", "b").Service("s", recovery: policy).Running("s", "a");

        int[] delays = Fail(cluster, times: 13);

        Assert.Equal([0, 0, 0, 0, 5, 10, 20, 40, 80, 160, 300, 300, 300], delays);
        Assert.Equal((true, owner, 13), (cluster["s"].IsFlapping, cluster["s"].Owner?.Value, cluster["s"].Restarts));
    }

    [Fact]
    public void Restarts_within_max_restarts_are_not_delayed()
    {
        Cluster cluster = new Cluster("a", "b").Service("s", maxRestarts: 8, expireSeconds: 30).Running("s", "a");

        Assert.All(Fail(cluster, times: 9), delay => Assert.Equal(0, delay));
        Assert.Equal("b", cluster["s"].Owner?.Value);
    }

    [Fact]
    public void Enable_skips_the_delay()
    {
        Cluster cluster = Flapping();
        cluster.StatusFails("s");
        cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false);
        Assert.Contains("script:x failed on a; flapping", cluster["s"].Reason, StringComparison.Ordinal);

        cluster.Command("s", CommandKind.Enable);

        Assert.Equal((NodeAction.Start, "a"), cluster.Place("s").Ordered());
    }

    [Fact]
    public void Failover_is_not_delayed()
    {
        Cluster cluster = Flapping().Node("a", NodeState.Fenced);

        Assert.Equal((NodeAction.Start, "b"), cluster.Place("s", Cluster.Down("a")).Ordered());
    }

    [Theory]
    [InlineData(179, true)]
    [InlineData(180, false)]
    public void A_stable_run_clears_the_flag(int seconds, bool isFlapping)
    {
        Cluster cluster = Flapping();
        cluster.Now += TimeSpan.FromSeconds(seconds);

        cluster.Inventory("s", "a");

        Assert.Equal(isFlapping, cluster["s"].IsFlapping);
    }

    [Fact]
    public void Disable_clears_the_flag()
    {
        Cluster cluster = Flapping();

        cluster.Command("s", CommandKind.Disable);

        Assert.False(cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false).Next.IsFlapping);
    }

    private static Cluster Flapping()
    {
        Cluster cluster = new Cluster("a", "b").Service("s").Running("s", "a");
        Fail(cluster, times: 5);
        return cluster;
    }

    /// <summary>Returns the seconds between each stop and the next start.</summary>
    private static int[] Fail(Cluster cluster, int times)
    {
        int[] delays = new int[times];
        for (int failure = 0; failure < times; failure++)
        {
            cluster.StatusFails("s");
            cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false);
            while (cluster["s"].Pending is null && cluster.Place("s", new PlacementEvent.Sweep()).Order() is null && delays[failure] < 999)
            {
                cluster.Now += TimeSpan.FromSeconds(1);
                delays[failure]++;
            }

            cluster.Ends("s", OperationOutcome.Succeeded);
        }

        return delays;
    }
}
