using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Diagnostics;
using Quorate.Scheduler.Core.Findings;

namespace Quorate.Tests.Unit.Dashboard;

public sealed class When_problems_are_listed
{
    private static readonly ClusterView WithLostNode =
        Views.Cluster(Views.Service("web", ServiceHealth.Unknown) with { Owner = new("n3") }) with
    {
        Nodes = [Views.Node(1), Views.Node(2), Views.Node(3, NodeState.Lost)],
    };

    private static readonly ClusterConfiguration Configuration = ClusterConfigurationReader.Read(
        "<cluster name='c' config_version='1'><rm><service name='app' depend='service:db'/><service name='db'/></rm></cluster>",
        ResourceTypeCatalog.BuiltIn).Configuration!;

    [Fact]
    public void The_health_of_the_API_decides_whatever_the_state_is()
    {
        ClusterView cluster = Views.Cluster(
            Views.Service("a", ServiceHealth.Degraded, "partial"), Views.Service("b", ServiceHealth.Down, "failed check"),
            Views.Service("c"), Views.Service("d", ServiceHealth.Off) with { State = ServiceState.Disabled });

        Assert.Equal(["service-down", "service-degraded"], CodesOf(cluster));
    }

    [Fact]
    public void An_interrupted_job_is_a_problem_of_a_healthy_service()
    {
        ServiceRecord record = ServiceRecord.New(ServiceName.Parse("a"), DateTimeOffset.UnixEpoch) with
        {
            Facts = [new() { Resource = "systemd:a", Name = JobFacts.Interrupted, Value = $"{DateTimeOffset.UnixEpoch:O}" }],
        };

        ClusterView cluster = Views.Cluster(Views.Service("a") with { InterruptedRunAt = ServiceFacts.InterruptedRunAt(record) });

        Assert.Equal(["job-interrupted"], CodesOf(cluster));
    }

    [Theory]
    [InlineData("now", "failed", "fence-failed")]
    [InlineData("now", "timedOut", "fence-failed")]
    [InlineData("now", "done", "node-lost")]
    [InlineData("earlier", "failed", "node-lost")]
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

        string[] codes = CodesOf(WithLostNode with { Warnings = [.. FenceFindings.WarningsOf(WithLostNode.Nodes[2], [attempt])] });

        Assert.Equal((first, "service-unknown"), (codes[0], codes[^1]));
    }

    [Theory]
    [InlineData("isOff", true)]
    [InlineData("done", false)]
    public void A_machine_that_may_be_suspended_is_reported(string firstOutcome, bool isReported)
    {
        FenceAttempted found = new()
        {
            Node = new("n3"), Incarnation = new("now"), Round = 1, Method = "1", Device = "host", Agent = "fence_virsh", Action = "off",
            Outcome = "isOff", Detail = "", At = default, DurationMilliseconds = 1, Replica = "quorum1",
        };

        WarningView[] warnings = [.. FenceFindings.WarningsOfFenced(WithLostNode.Nodes[2], [found with { Outcome = firstOutcome }, found])];

        Assert.Equal(isReported, CodesOf(WithLostNode with { Warnings = warnings }).Contains("fence-left-off"));
    }

    [Fact]
    public void An_outage_of_the_control_plane_precedes_all_that_it_makes_doubtful()
    {
        string[] kinds = ["alert-delivery", "unconfirmed", "bus", "database"];
        ClusterView cluster = WithLostNode with
        {
            IsQuorate = false,
            Warnings = [.. kinds.Select(kind => new WarningView
                { Kind = kind, Text = "", Code = kind is "bus" or "database" ? $"control-plane-{kind}" : null })],
        };

        Assert.Equal(
            ["control-plane-database", "control-plane-bus", "unconfirmed", "no-quorum", "node-lost", "service-unknown", "alert-delivery"],
            CodesOf(cluster));
    }

    [Theory]
    [InlineData(1, "no quorum (1 of 2 votes)")]
    [InlineData(2, "has enough votes")]
    public void A_missing_quorum_is_blamed_on_the_votes_only_if_they_are_too_few(int votes, string text)
    {
        ClusterView cluster = WithLostNode with { IsQuorate = false, Votes = votes, VotesNeeded = 2 };

        Assert.Contains(text, ClusterFindings.Of(Configuration, cluster, []).Single(finding => finding.Code == "no-quorum").Text);
    }

    [Fact]
    public void A_lock_precedes_a_stopped_service_and_that_precedes_its_dependent()
    {
        ClusterView cluster = Views.Cluster(
            Views.Service("app", ServiceHealth.Down, "waits for service:db"), Views.Service("db", ServiceHealth.Down, "stopped"));

        FindingView[] problems = ClusterFindings.Of(Configuration, cluster with { IsLocked = true }, []);

        Assert.Equal(["locked", "db", "app"], problems.Select(problem => problem.Service?.Name ?? problem.Code));
    }

    private static string[] CodesOf(ClusterView cluster) => [.. ClusterFindings.Of(Configuration, cluster, []).Select(one => one.Code!)];
}
