using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Health;

namespace Quorate.Tests.Unit.Scheduler;

/// <summary>Source: docs/migration.md.</summary>
public sealed class When_a_copy_runs_outside_cluster_control
{
    private static readonly FoundResource[] Copy = [new() { Resource = "systemd:mail" }];

    private readonly Cluster _cluster = new Cluster("a", "b", "c").Service("s");

    [Fact]
    [Trait("Message", "1230")]
    [Trait("Message", "1232")]
    public void The_service_is_degraded_until_the_same_node_sees_the_copy_stopped()
    {
        _cluster.Running("s", "a");

        Assert.Equal("Degraded 1230", Survey("b", Copy));
        Assert.Equal("Degraded", Survey("b", Copy));
        Assert.Equal("Degraded", Survey("b", null));
        Assert.Equal("Degraded", Survey("c", []));
        Assert.Equal("Ok 1232", Survey("b", []));
    }

    [Fact]
    [Trait("Message", "1231")]
    public void A_disabled_service_is_not_off_and_its_start_elsewhere_makes_the_copy_a_second_one()
    {
        _cluster.At("s", ServiceState.Disabled);
        Assert.Equal("Unknown 1231", Survey("b", Copy));

        _cluster.Running("s", "a");
        Assert.Equal("Degraded 1230", Survey("b", Copy));
    }

    [Fact]
    public void The_report_ends_when_its_node_is_fenced_or_becomes_the_owner()
    {
        _cluster.Running("s", "a");
        Survey("b", Copy);
        Survey("c", Copy);

        _cluster.Node("c", NodeState.Lost);
        Assert.Equal("Degraded", Survey("a", []));

        _cluster.Node("c", NodeState.Fenced).Running("s", "b");
        Assert.Equal("Ok 1232 1232", Survey("b", Copy));
        Assert.Equal("Ok", Survey("c", Copy));
    }

    /// <summary>The resulting health, and the numbers of the messages. Any other effect fails the cast.</summary>
    private string Survey(string node, FoundResource[]? running)
    {
        Decision decision = _cluster.Decide("s", new ServiceEvent.StraySurveyed(new(node), Cluster.Life(node), running));
        return HealthRules.OfRecord(decision.Next, false).Health
            + string.Concat(decision.Effects.Cast<Effect.Raise>().Select(raise => $" {(int)raise.Message}"));
    }
}
