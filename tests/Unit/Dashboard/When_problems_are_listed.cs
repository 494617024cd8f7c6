using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Dashboard;

namespace Quorate.Tests.Unit.Dashboard;

public sealed class When_problems_are_listed
{
    private static readonly ClusterView WithLostNode = Views.Cluster(Views.Service("web", ServiceHealth.Unknown)) with
    {
        Nodes = [Views.Node(1), Views.Node(2), Views.Node(3, NodeState.Lost)],
    };

    [Fact]
    public void The_health_of_the_API_decides_whatever_the_state_is()
    {
        ClusterView cluster = Views.Cluster(
            Views.Service("a", ServiceHealth.Degraded, "partial"), Views.Service("b", ServiceHealth.Down, "failed check"),
            Views.Service("c"), Views.Service("d", ServiceHealth.Off) with { State = ServiceState.Stopped });

        Assert.Equal(["down failed check", "degraded partial"], ProblemList.Of(cluster, []).Select(one => $"{one.State} {one.Text}"));
    }

    [Theory]
    [InlineData("now", "failed", "fencing failed")]
    [InlineData("now", "timedOut", "fencing failed")]
    [InlineData("now", "done", "lost")]
    [InlineData("earlier", "failed", "lost")]
    public void A_failed_fence_device_precedes_the_services_that_wait(string incarnation, string outcome, string first)
    {
        FenceAttempted attempt = new()
        {
            Node = new("n3"),
            Incarnation = new(incarnation),
            Round = 1,
            Method = "power",
            Device = "pdu",
            Agent = "fence_apc",
            Action = "off",
            Outcome = outcome,
            Detail = "",
            At = default,
            DurationMilliseconds = 1,
            Replica = "quorum1",
        };

        Assert.Equal([first, "unknown"], ProblemList.Of(WithLostNode, [attempt]).Select(problem => problem.State));
    }

    [Fact]
    public void An_outage_of_the_control_plane_precedes_all_that_it_makes_doubtful()
    {
        string[] kinds = ["alert-delivery", "unconfirmed", "bus", "database"];
        ClusterView cluster = WithLostNode with
        {
            IsQuorate = false,
            Warnings = [.. kinds.Select(kind => new WarningView { Kind = kind, Text = "" })],
        };

        Assert.Equal(
            ["database", "bus", "unconfirmed", "no quorum", "lost", "unknown", "alert-delivery"],
            ProblemList.Of(cluster, []).Select(problem => problem.State));
    }

    [Fact]
    public void A_lock_precedes_a_stopped_service_and_that_precedes_its_dependent()
    {
        ClusterView cluster = Views.Cluster(
            Views.Service("app", ServiceHealth.Down, "waits for service:db"), Views.Service("db", ServiceHealth.Down, "stopped"));

        IEnumerable<Problem> problems = ProblemList.Of(cluster with { IsLocked = true }, []);

        Assert.Equal(["locked", "db", "app"], problems.Select(problem => problem.Service?.Name ?? problem.State));
    }
}
