using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Diagnostics;
using Quorate.Tests.Unit.Model;

namespace Quorate.Tests.Unit.Diagnostics;

public sealed class When_an_edit_is_checked_on_the_nodes
{
    private const string Application = """<script name="app" file="/app"/>""";
    private const string Report = """<script name="report" file="/d/report"/>""";
    private const string Unit = """<systemd name="u" unit="cron" reserved="1"/>""";
    private const string Disk = """<fs name="d" mountpoint="/d" device="/dev/d"/>""";

    private static readonly ServiceName Service = new("service:s");
    private static readonly NodeName Owner = new("n1");
    private static readonly NodeName Standby = new("n2");

    [Fact]
    public void Only_eligible_nodes_check_and_only_what_is_new()
    {
        EditCheck check = Check(Disk + Application, Disk + Application + Report, "script:report");

        Assert.True(Assert.Single(check.For(Owner)) is { Resource: "script:report", IsStorageMounted: true });
        Assert.False(Assert.Single(check.For(Standby)).IsStorageMounted);
        Assert.Empty(check.For(new("n3")));
    }

    [Fact, Trait("Message", "1090")]
    public void Software_that_the_owner_lacks_needs_force()
    {
        EditCheck check = Check(Application, Application + Report, "script:report");
        (NodeName, NodeInspection?)[] responses = [(Owner, Missing()), (Standby, Missing())];

        ConfigProblem finding = Assert.Single(check.Findings(responses));

        Assert.Equal("script:report cannot start on n1, where service:s would run: no such file", check.Objection(responses));
        Assert.Equal(ProblemCode.ResourceNotInstalled, finding.Code);
        Assert.Contains("cannot start on n1, n2: no such file", finding.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_start_that_is_not_certain_to_fail_only_warns()
    {
        EditCheck running = Check(Application, Application + Report, "script:report");
        EditCheck mounting = Check(Application, Disk + Application + Report, "fs:d", "script:report");
        EditCheck frozen = Check(Application, Application + Report);

        Assert.Null(running.Objection([(Standby, Missing())]));
        Assert.Null(running.Objection([(Owner, Missing(isCertain: false))]));
        Assert.Null(mounting.Objection([(Owner, Missing())]));
        Assert.Null(frozen.Objection([(Owner, Missing())]));
        Assert.Single(frozen.Findings([(Owner, Missing())]));
    }

    [Fact, Trait("Message", "1091")]
    public void A_silent_or_older_node_is_named_and_refuses_nothing()
    {
        EditCheck check = Check(Application, Application + Report, "script:report");
        (NodeName, NodeInspection?)[] responses = [(Owner, null), (Standby, new NodeInspection { Id = "1" })];

        ConfigProblem finding = Assert.Single(check.Findings(responses));

        Assert.Null(check.Objection(responses));
        Assert.Equal(ProblemCode.ResourceNotChecked, finding.Code);
        Assert.Contains("n1, n2", finding.Text, StringComparison.Ordinal);
    }

    [Fact, Trait("Message", "1092")]
    public void The_copies_of_a_new_unit_are_named_and_need_force()
    {
        EditCheck check = Check(Application, Application + Unit, "systemd:u");
        NodeInspection clean = new() { Id = "1", Problems = [] };
        NodeInspection copy = clean with { Strays = [new() { Service = Service, Resources = [new() { Resource = "systemd:u" }] }] };

        ConfigProblem finding = Assert.Single(check.Findings([(Owner, clean), (Standby, copy)]));

        Assert.Equal(
            (ProblemCode.UnitHasCopies, "cron of service:s already runs on n2, and would be stopped on n2"), (finding.Code, finding.Text));
        Assert.Equal(finding.Text, check.Objection([(Owner, clean), (Standby, copy)]));
        Assert.Null(check.Objection([(Owner, clean), (Standby, clean)]));
    }

    [Fact]
    public void A_new_unit_needs_force_if_a_node_has_not_looked_for_its_copy()
    {
        EditCheck adding = Check(Application, Application + Unit, "systemd:u");
        EditCheck keeping = Check(Unit, Unit + Report, "script:report");
        NodeInspection clean = new() { Id = "1", Problems = [] };
        const string Objection = "it is not known whether cron already runs on n2, where it could be stopped";

        Assert.Equal(Objection, adding.Objection([(Owner, clean), (Standby, null)]));
        Assert.Equal(Objection, adding.Objection([(Owner, clean), (Standby, clean with { Incomplete = "too slow" })]));
        Assert.Null(adding.Objection([(Owner, clean), (new("n3"), null)]));
        Assert.Null(keeping.Objection([(Owner, clean), (Standby, null)]));
    }

    [Fact]
    public void A_unit_that_every_node_rejects_needs_force_even_if_nothing_would_start()
    {
        EditCheck check = Check(Disk, Disk + Unit);
        NodeInspection missing = Missing() with { Problems = [Missing().Problems![0] with { Resource = "systemd:u" }] };

        Assert.Equal("systemd:u cannot start on any node: no such file", check.Objection([(Owner, missing), (Standby, missing)]));
        Assert.Null(check.Objection([(Owner, missing with { Problems = [] }), (Standby, missing)]));
    }

    [Theory]
    [InlineData("fs:d", false, "fs:d is already active on n2, and service:s would start it a second time")]
    [InlineData("script:report", true, "script:report is already active on n2, and service:s would start it a second time")]
    [InlineData("script:app", true, null)]
    public void An_added_resource_that_is_active_elsewhere_needs_force(string resource, bool mayBeHook, string? objection)
    {
        EditCheck check = Check(Application, Disk + Application + Report, "fs:d", "script:report");
        NodeInspection copy = new()
        {
            Id = "1", Problems = [],
            Strays = [new() { Service = Service, Resources = [new() { Resource = resource, MayBeHook = mayBeHook }] }],
        };

        Assert.Equal(objection, check.Objection([(Standby, copy)]));
    }

    [Theory]
    [InlineData("<service name='s' uses='memory=1'/>", "service:s would stop and stay down (no room)")]
    [InlineData("", null)]
    public void Leaving_a_running_service_without_a_node_needs_force_unless_it_is_removed(string services, string? objection)
    {
        SimulatedServiceView outcome = new()
        {
            Name = Service, State = ServiceState.Started, Owner = Owner, Action = "stop", Reason = "no room", Nodes = [],
        };

        Assert.Equal(objection, new EditCheck(Read(""), Conf.ReadRm(services).Configuration!, [outcome]).Objection([]));
    }

    private static NodeInspection Missing(bool isCertain = true) => new()
    {
        Id = "1",
        Problems = [new() { Service = Service, Resource = "script:report", Reason = "no such file", IsCertain = isCertain }],
    };

    private static EditCheck Check(string before, string after, params string[] started)
    {
        SimulatedServiceView outcome = new()
        {
            Name = Service,
            State = ServiceState.Started,
            Owner = Owner,
            Action = "adjust",
            Reason = "",
            Nodes = [],
            Operations =
            [
                .. started.Select(label =>
                    new ResourceOperationView { Service = Service, Resource = label, Action = "start", Reason = "", Node = Owner }),
            ],
        };
        return new EditCheck(Read(before), Read(after), [outcome]);
    }

    private static ClusterConfiguration Read(string resources) => Conf.ReadRm($"""
        <failoverdomains>
          <failoverdomain name="two" restricted="1"><failoverdomainnode name="n1"/><failoverdomainnode name="n2"/></failoverdomain>
        </failoverdomains>
        <service name="s" domain="two">{resources}</service>
        """).Configuration!; // It is well-formed.
}
