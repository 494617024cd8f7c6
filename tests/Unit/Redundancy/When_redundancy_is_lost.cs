using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core.Diagnostics;
using Quorate.Scheduler.Core.Redundancy;
using Quorate.Tests.Unit.Diagnostics;
using static Quorate.Tests.Unit.Redundancy.Reports;

namespace Quorate.Tests.Unit.Redundancy;

/// <summary>The doctor examines the loss of n1.</summary>
public sealed class When_redundancy_is_lost
{
    private static readonly ClusterConfiguration Configuration = ClusterConfigurationReader.Read(
        """<cluster name="alpha" config_version="1"><clusternodes><clusternode name="n1" nodeid="1"/></clusternodes></cluster>""",
        ResourceTypeCatalog.BuiltIn).Configuration!;

    private static readonly NodeEvidence Healthy = new(
        Samples.Node, new NodeInspection { Id = "", Problems = [], IsSelfFencing = true, HasWatchdog = true },
        new SimulationView
        {
            IsQuorate = true,
            Votes = 2,
            VotesNeeded = 2,
            ConfigurationVersion = 1,
            Warnings = [],
            Changes = [],
            Answers = [],
            Services = [],
        });

    private static readonly ControlPlaneView Plane = new()
    {
        QuorumReplicas = [],
        Schedulers = [],
        Database = Part("postgresql"),
        Brokers = [],
        Failsafe = "inactive",
        FailsafeNodes = [],
    };

    [Theory]
    [InlineData("etcd", "no etcd majority")]
    [InlineData("database", "no database primary with a standby")]
    [InlineData("broker", "no broker majority")]
    [InlineData("quorum", "no majority of the quorum replicas")]
    public void The_loss_of_a_second_member_is_critical(string kind, string effect)
    {
        DoctorView view = Examine(Of("n1"), Of("n2"), Of("n3", problems: Problem("n3", kind)));

        Assert.Equal(("warning", $"If n1 fails, recovery stops, with {effect}: {kind} on n3 is broken."), LossOf(view));
    }

    [Theory]
    [InlineData("n1", "database", "down", "warning")]
    [InlineData("n3", "disk", "warning", "warning")]
    [InlineData("n3", "fan", "down", "warning")]
    [InlineData("n3", "restart", "note", "ok")]
    public void Other_problems_leave_the_loss_harmless(string server, string kind, string severity, string status)
    {
        DoctorView view = Examine([.. "n1 n2 n3".Split(' ').Select(name =>
            Of(name, problems: name == server ? [Problem(server, kind, severity)] : []))]);

        Assert.Equal((status, "ok"), (view.Status, LossOf(view).Severity));
    }

    [Fact]
    public void Three_healthy_servers_pass() => Assert.Equal("ok", Examine(Of("n1"), Of("n2"), Of("n3")).Status);

    [Fact]
    public void A_silent_server_counts_as_down() =>
        Assert.Matches("no etcd majority, .*: Server n3 does not report", LossOf(Examine(Of("n1"), Of("n2"))).Text);

    [Fact]
    public void One_or_two_servers_tolerate_no_loss()
    {
        Assert.EndsWith("only one server.", LossOf(Examine(Of("n1", "n1"))).Text, StringComparison.Ordinal);
        Assert.EndsWith("only 2 servers.", LossOf(Examine(Of("n1", "n1 n2"), Of("n2", "n1 n2"))).Text, StringComparison.Ordinal);
        Assert.Equal("ok", Examine(Of("n2", "n2")).Status);
    }

    [Theory]
    [InlineData("n2", "takeover", "warning")]
    [InlineData("n2", "witness", "warning")]
    [InlineData("n2", "database", "warning")]
    [InlineData("n2", "fan", "ok")]
    [InlineData("n1", "takeover", "ok")]
    [InlineData("n1", "one-copy", "warning")]
    public void A_pair_tolerates_a_loss_if_the_other_server_can_take_over(string server, string kind, string severity)
    {
        DoctorView view = Examine([.. "n1 n2".Split(' ').Select(name => new SchedulerReport(
            $"scheduler-{name}", new(name, ["n1", "n2"], Engines, name == server ? [Problem(server, kind)] : []) { IsPair = true }, []))]);

        Assert.Equal(severity, LossOf(view).Severity);
    }

    [Theory]
    [InlineData("n1 n2 n3", 2, 0, "ok")]
    [InlineData("n1 n2 n3", 1, 0, "warning")]
    [InlineData("db1 db2 db3", 1, 0, "warning")]
    [InlineData("proxy", 1, 1, "warning")]
    [InlineData("db", 0, 0, "ok")]
    public void Without_reports_the_standbys_are_counted(string names, int streaming, int behind, string status)
    {
        string[] hosts = names.Split(' ');
        IEnumerable<ProblemView> problems =
            Observations.OfStandbys(hosts, [.. Enumerable.Repeat(("a", true), streaming), .. Enumerable.Repeat(("b", false), behind)]);

        Assert.Equal(status, Examine(Plane with { DatabaseHosts = hosts, StreamingStandbys = streaming }, problems).Status);
    }

    [Fact]
    public void Without_reports_an_unreachable_broker_is_a_warning()
    {
        ComponentView[] brokers = [Part("a:5672"), Part("b:5672"), Part("c:5672", ComponentState.Unreachable)];

        DoctorView view = Examine(Plane with { Brokers = brokers }, Observations.OfBrokers(brokers));

        Assert.Equal("warning", view.Status);
        Assert.StartsWith("Broker c:5672 is unreachable", view.Findings[0].Text, StringComparison.Ordinal);
    }

    [Fact]
    public void No_service_moves_while_an_alarm_blocks_the_broker()
    {
        DoctorView view = Examine(Plane with { Brokers = [Part("a:5672", ComponentState.Degraded)] }, [Observations.BusOutage("s1")]);

        Assert.Equal("warning", LossOf(view).Severity);
    }

    [Fact]
    public void A_replica_that_does_not_report_is_no_substitute()
    {
        ControlPlaneView plane = Plane with { QuorumReplicas = [Part("quorum-n1"), Part("quorum-n2", ComponentState.Unknown)] };

        Assert.Equal("warning", LossOf(Examine(plane, [])).Severity);
        Assert.Empty(Observations.OfQuorumReplica("n1", plane.QuorumReplicas));
        Assert.Single(Observations.OfQuorumReplica("n2", plane.QuorumReplicas));
        Assert.Empty(Observations.OfQuorumReplica("n2", [plane.QuorumReplicas[1]]));
    }

    private static ComponentView Part(string name, string state = ComponentState.Up) => new() { Name = name, State = state };

    private static (string Severity, string Text) LossOf(DoctorView view) =>
        view.Findings.Where(finding => finding.Check == "node-loss").Select(finding => (finding.Severity, finding.Text)).Single();

    private static DoctorView Examine(params SchedulerReport[] reports)
    {
        ReportHistory history = ReportHistory.Empty.Play(ReportHistory.SilentRounds, reports);
        return Examine(Plane with { Servers = history.Servers(), IsPair = history.IsPair() }, history.All());
    }

    private static DoctorView Examine(ControlPlaneView plane, IEnumerable<ProblemView> problems) => Doctor.Examine(
        Configuration, Samples.Status with { ControlPlane = plane, Warnings = [.. problems.Select(Problems.AsWarning)] }, [Healthy], []);
}
