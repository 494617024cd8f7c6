using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Status;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Health;

namespace Quorate.Tests.Unit.Scheduler;

/// <summary>The limit of restarts of a service that sets none. Source: docs/recovery.md.</summary>
public sealed class When_a_service_keeps_failing
{
    [Theory]
    [InlineData("", "aaab")]
    [InlineData("recovery='restart'", "aaab")]
    [InlineData("recovery='restart-disable'", "aaab")]
    [InlineData("recovery='restart-from-failed'", "b")]
    [InlineData("max_restarts='0'", "aaaaaaa")]
    [InlineData("max_restarts='5'", "aaaaab")]
    public void It_leaves_its_node_unless_the_file_sets_another_limit(string attributes, string owners) =>
        Assert.Equal(owners, Crash(Running($"<service name='s' {attributes}/>"), owners.Length));

    [Fact]
    public void A_default_in_the_file_counts_as_set() => Assert.Equal(
        "aaaaa", Crash(Running("<resource-defaults><service max_restarts='0'/></resource-defaults><service name='s'/>"), 5));

    [Fact]
    public void Failures_that_are_far_apart_move_nothing() =>
        Assert.Equal("aaaaaa", Crash(Running("<service name='s'/>"), 6, TimeSpan.FromMinutes(4)));

    [Theory]
    [InlineData("")]
    [InlineData("recovery='restart-disable'")]
    [InlineData("recovery='restart-from-failed'")]
    public void It_restarts_in_place_if_no_other_node_can_take_it(string attributes)
    {
        Cluster cluster = Running($"<service name='s' {attributes}/><service name='big' exclusive='1'/>").Running("big", "b");
        cluster.Drained.Add("c");

        Assert.Equal("aaaaaaa", Crash(cluster, 7));
        Assert.Equal(ServiceState.Started, cluster["big"].State);
    }

    [Fact]
    public void If_it_fails_everywhere_it_tries_each_node_once_and_is_delayed_as_flapping()
    {
        Cluster cluster = Running("<service name='s'/>");

        Assert.Equal("aaabbcccc", Crash(cluster, 9));
        Assert.True(cluster["s"].IsFlapping);
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("max_restarts='0'", true)]
    public void The_owner_counts_the_restarts_from_a_failed_resource(string attributes, bool isRestarted)
    {
        Cluster cluster = Running($"<service name='s' recovery='restart-from-failed' {attributes}><script name='x' file='/x'/></service>");

        InlineRecovery third = Enumerable.Range(0, 3).Aggregate(
            InlineRecovery.Of(cluster.Configuration.Services[0].Tree), (recovery, now) => recovery.Failed(1, now).Next);

        Assert.Equal(isRestarted, third.Failed(1, 4).Step is InlineStep.Restart);
    }

    [Fact]
    public void A_load_balancer_gets_it_after_the_first_restart_at_once_and_after_later_ones_when_it_works()
    {
        Cluster cluster = Running("<service name='s'/>");

        Crash(cluster, 1);
        DateTimeOffset? first = Serving.DoubtedUntil(cluster["s"]);
        Crash(cluster, 1);
        ServiceRecord passed = cluster["s"] with { Checks = new() { Result = CheckResult.Passed } };

        Assert.Equal((null, cluster.Now.AddSeconds(45), null), (first, Serving.DoubtedUntil(cluster["s"]), Serving.DoubtedUntil(passed)));
    }

    [Fact]
    public void Neither_a_drain_nor_a_failback_returns_it_to_the_broken_node()
    {
        Cluster cluster = Running("""
            <failoverdomains><failoverdomain name='d' ordered='1'><failoverdomainnode name='a' priority='1'/></failoverdomain>
            </failoverdomains>
            <service name='s' domain='d'/>
            """);
        Crash(cluster, 4);

        cluster.Settle(Cluster.Up("a"));
        string? afterFailback = cluster["s"].Owner?.Value;
        cluster.Drained.Add("b");
        cluster.Settle(Cluster.Down("b"));

        Assert.Equal(("b", "c"), (afterFailback, cluster["s"].Owner?.Value));
    }

    private static Cluster Running(string rm) => new Cluster("a", "b", "c").InForce(1, rm).Running("s", "a");

    /// <summary>Returns the owner after each recovery.</summary>
    private static string Crash(Cluster cluster, int times, TimeSpan run = default) => string.Concat(Enumerable.Range(0, times).Select(_ =>
    {
        cluster.Now += run;
        cluster.StatusFails("s");
        if (cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false).Ordered() is null)
        {
            cluster.Now = cluster["s"].RetryAt ?? cluster.Now;
            cluster.Place("s");
        }

        OperationEnded started = Cluster.Report(cluster["s"], OperationOutcome.Succeeded) with { CheckResult = CheckResult.Pending };
        cluster.Decide("s", new ServiceEvent.OperationEnded(started));
        return cluster["s"].Owner?.Value;
    }));
}
