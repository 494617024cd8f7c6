using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Executor.Core.Agents;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core.Diagnostics;
using static Quorate.Tests.Unit.Diagnostics.Samples;

namespace Quorate.Tests.Unit.Diagnostics;

public sealed class When_failover_readiness_is_checked
{
    private static readonly ClusterConfiguration Configuration = ClusterConfigurationReader.Read(
        """
        <cluster name="alpha" config_version="1">
          <clusternodes>
            <clusternode name="n1" nodeid="1">
              <fence><method name="1"><device name="a"/></method><method name="2"><device name="b"/></method></fence>
            </clusternode>
            <clusternode name="n2" nodeid="2"/><clusternode name="n3" nodeid="3"/>
          </clusternodes>
          <fencedevices><fencedevice name="a" agent="fence_a"/><fencedevice name="b" agent="fence_b"/></fencedevices>
          <rm>
            <failoverdomains><failoverdomain name="d" restricted="1"><failoverdomainnode name="n1"/></failoverdomain></failoverdomains>
            <service name="web" domain="d"><fs name="data" device="/dev/sdb" mountpoint="/srv"/></service>
          </rm>
        </cluster>
        """,
        ResourceTypeCatalog.BuiltIn).Configuration!;

    private static readonly SimulationView Harmless = new()
    {
        IsQuorate = true,
        Votes = 2,
        VotesNeeded = 2,
        ConfigurationVersion = 1,
        Warnings = [],
        Changes = [],
        Answers = [],
        Services = [],
    };

    private static readonly NodeEvidence Healthy = new(Node, new NodeInspection { Id = "", Problems = [] }, Harmless);

    [Theory]
    [InlineData(ServiceHealth.Unknown, NodeState.Lost)]
    [InlineData(ServiceHealth.Down, NodeState.Online)]
    public void A_started_service_that_may_not_run_is_critical(ServiceHealth health, NodeState owner)
    {
        ClusterView cluster = Status with { Nodes = [Node with { State = owner }], Services = [Web with { Health = health }] };

        DoctorView view = Doctor.Examine(Configuration, cluster, [], []);

        Assert.Equal("critical", Assert.Single(view.Findings, finding => finding.Service == Web.Name).Severity);
    }

    [Theory]
    [InlineData(CheckResult.Failed, "critical")]
    [InlineData(null, "note")]
    public void A_disabled_service_is_critical_after_a_failure_but_not_while_it_is_being_enabled(string? result, string severity)
    {
        ServiceView service = Web with { State = ServiceState.Disabled, Health = ServiceHealth.Down, CheckResult = result };

        DoctorView view = Doctor.Examine(Configuration, Status with { Services = [service] }, [], []);

        Assert.Equal(severity, view.Findings.SingleOrDefault(finding => finding.Service == Web.Name)?.Severity);
    }

    [Theory]
    [InlineData(true, true, "ok")]
    [InlineData(false, true, "warning")]
    [InlineData(false, false, "warning")]
    public void One_working_fence_method_is_required(bool first, bool second, string status) =>
        Assert.Equal(status, Examine(Healthy, first, second));

    [Theory]
    [InlineData(0, OnLeaseLoss.Stop, "note", "ride_through=\"120\"")]
    [InlineData(60, OnLeaseLoss.Stop, "note", "known to cut the power")]
    [InlineData(60, OnLeaseLoss.Keep, "ok", "keep running for at least 60 s")]
    public void The_tolerated_outage_follows_the_confirmed_mode(int seconds, OnLeaseLoss mode, string severity, string text)
    {
        DoctorView view = Doctor.Examine(
            RideThrough.WithDefault(Configuration, seconds), Status, [Healthy with { Node = Node with { OnLeaseLoss = mode } }], []);

        FindingView finding = Assert.Single(view.Findings, each => each.Check == "network-outage");
        Assert.Equal(severity, finding.Severity);
        Assert.Contains(text, finding.Text + finding.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void A_missing_result_is_no_pass()
    {
        Assert.Equal("warning", Examine(Healthy with { Inspection = null }));
        Assert.Equal("warning", Examine(Healthy with { Loss = null }));
        Assert.Equal("warning", Doctor.Examine(Configuration, Status, [Healthy], null).Status);
    }

    [Fact]
    public void Losing_quorum_or_a_service_or_having_no_fencing_is_critical()
    {
        SimulatedServiceView stranded =
            new() { Name = Web.Name, State = ServiceState.Started, Owner = Node.Name, Action = "stop", Reason = "", Nodes = [] };

        Assert.Equal("warning", Examine(Healthy with { Loss = Harmless with { IsQuorate = false } }));
        Assert.Equal("warning", Examine(Healthy with { Loss = Harmless with { Services = [stranded] } }));
        SimulatedServiceView stopping = stranded with { State = ServiceState.Stopping };
        Assert.Equal(Examine(Healthy), Examine(Healthy with { Loss = Harmless with { Services = [stopping] } }));
        Assert.Equal("warning", Examine(Healthy with { Node = Node with { Name = new("n2") } }));
    }

    [Theory]
    [InlineData("n2", "ok")]
    [InlineData(null, "warning")]
    public void Losing_an_instance_is_critical_only_if_it_is_the_last(string? survivor, string severity)
    {
        ClusterConfiguration configuration = ClusterConfigurationReader.Read(
            "<cluster name='a' config_version='1'><clusternodes><clusternode name='n1' nodeid='1'/><clusternode name='n2' nodeid='2'/>"
                + "</clusternodes><rm><clone name='c'/></rm></cluster>",
            ResourceTypeCatalog.BuiltIn).Configuration!;
        SimulatedServiceView lost =
            new() { Name = new("clone:c@n1"), State = ServiceState.Started, Owner = Node.Name, Action = "stop", Reason = "", Nodes = [] };
        NodeName? other = survivor is null ? null : new(survivor);
        SimulationView loss = Harmless with { Services = [lost, lost with { Name = new("clone:c@n2"), Owner = other, Node = other }] };

        DoctorView view = Doctor.Examine(configuration, Status, [Healthy with { Loss = loss }], []);

        Assert.Equal(severity, Assert.Single(view.Findings, finding => finding.Check == "node-loss").Severity);
    }

    [Fact]
    public void An_instance_that_is_not_meant_to_run_is_no_finding()
    {
        ServiceView dormant = Web with { State = ServiceState.Stopped, Owner = null, CloneName = "c", Health = ServiceHealth.Off };

        Assert.Empty(Doctor.Examine(Configuration, Status with { Services = [dormant] }, [], []).Findings);
    }

    [Theory]
    [InlineData("quorum-n1", "scheduler-n2", "warning")]
    [InlineData("quorum-n2", "scheduler-n1", "warning")]
    [InlineData("quorum-n1 quorum-n2", "scheduler-n1 scheduler-n2", "ok")]
    [InlineData("quorum-n2", "scheduler-n2", "ok")]
    public void Losing_the_last_replica_with_a_node_is_critical(string quorum, string schedulers, string severity)
    {
        static ComponentView Up(string name) => new() { Name = name, State = ComponentState.Up };
        ControlPlaneView plane = new()
        {
            QuorumReplicas = [.. quorum.Split(' ').Select(Up), new() { Name = "quorum-n3", State = ComponentState.Unreachable }],
            Schedulers = [.. schedulers.Split(' ').Select(Up)],
            Database = Up("PostgreSQL"),
            Brokers = [],
            Failsafe = "inactive",
            FailsafeNodes = [],
        };

        DoctorView view = Doctor.Examine(Configuration, Status with { ControlPlane = plane }, [Healthy], []);

        Assert.Equal(severity, Assert.Single(view.Findings, finding => finding.Check == "node-loss").Severity);
    }

    [Theory]
    [InlineData("n1 n2 n3", "", "ok")]
    [InlineData("n1 n2", "n3", "warning")]
    [InlineData("n1", "", "warning")]
    [InlineData("n10 n2", "n1", "ok")]
    public void Losing_the_majority_of_the_brokers_with_a_node_is_critical(string up, string down, string severity)
    {
        static IEnumerable<ComponentView> Brokers(string hosts, string state) => hosts.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(host => new ComponentView { Name = $"{host}:5671", State = state });
        ControlPlaneView plane = new()
        {
            QuorumReplicas = [],
            Schedulers = [],
            Database = new() { Name = "PostgreSQL", State = ComponentState.Up },
            Brokers = [.. Brokers(up, ComponentState.Up), .. Brokers(down, ComponentState.Unreachable)],
            Failsafe = "inactive",
            FailsafeNodes = [],
        };

        DoctorView view = Doctor.Examine(Configuration, Status with { ControlPlane = plane }, [Healthy], []);

        Assert.Equal(severity, Assert.Single(view.Findings, finding => finding.Check == "node-loss").Severity);
    }

    [Theory]
    [InlineData("/srv/app does not exist", false)]
    [InlineData("/srv2/app does not exist", true)]
    public void Files_on_the_storage_of_the_service_may_be_missing(string reason, bool isProblem)
    {
        ServiceDefinition service = Assert.Single(InstallationRules.EligibleOn(Configuration, Node.Name));
        AgentResult result = new() { End = AgentEnd.Missing, ExitCode = 5, Reason = reason };

        Assert.Equal(isProblem, InstallationRules.Judge(service, InvocationOf.Monitor(service.Tree.Children[0])!, result) is not null);
    }

    [Fact]
    public void A_node_outside_a_restricted_domain_is_not_checked() => Assert.Empty(InstallationRules.EligibleOn(Configuration, new("n2")));

    private static string Examine(NodeEvidence node, bool first = true, bool second = true) => Doctor.Examine(
        Configuration, Status, [node],
        [new() { Node = Node.Name, Device = "a", IsUp = first }, new() { Node = Node.Name, Device = "b", IsUp = second }]).Status;
}
