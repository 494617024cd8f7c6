using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core.Findings;
using Quorate.Scheduler.Core.Redundancy;
using Quorate.Tests.Unit.Maintenance;

namespace Quorate.Tests.Unit.Alerts;

public sealed class When_problems_become_incidents
{
    private static readonly ClusterConfiguration Configuration = ClusterConfigurationReader.Read(
        "<cluster name='c' config_version='1'><rm><service name='app' depend='service:web'/><service name='web'/></rm></cluster>",
        ResourceTypeCatalog.BuiltIn).Configuration!;

    private static readonly ClusterView Healthy = Site.Of(3, 3);

    private static readonly ServiceView Unplaced =
        Site.Web with { State = ServiceState.Stopped, Owner = null, Health = ServiceHealth.Down };

    private readonly List<(FindingEvent Change, string Text)> _alerts = [];
    private IncidentChanges _changes = IncidentChanges.None;
    private DateTimeOffset _now = DateTimeOffset.UnixEpoch.AddDays(1);

    private string Raised => string.Join(' ', _alerts.Select(alert => alert.Change.HasEnded ? "end" : alert.Change.Finding.Severity));

    [Theory]
    [InlineData("ww..ww..", "")]
    [InlineData("www.w.w...", "warning end")]
    [InlineData("wccc", "critical")]
    [InlineData("wwwccc...", "warning critical end")]
    [InlineData("cccwwwccc", "critical warning critical")]
    [InlineData("wbwbwbwb", "warning")]
    [InlineData("bbbbbbbb", "")]
    public void A_lasting_change_raises_one_alert(string rounds, string alerts)
    {
        foreach (char round in rounds)
        {
            Pass(Healthy with
            {
                Services = [Site.Web with
                {
                    State = round == 'b' ? ServiceState.Starting : ServiceState.Started, Since = _now,
                    Health = round switch { 'w' => ServiceHealth.Degraded, 'c' or 'b' => ServiceHealth.Down, _ => ServiceHealth.Ok },
                }],
            });
        }

        Assert.Equal(alerts, Raised);
        Assert.True(_alerts.DistinctBy(alert => alert.Change.Incident).Count() <= 1);
    }

    [Fact]
    public void A_lost_machine_with_many_services_is_one_warning_and_its_end()
    {
        ServiceView[] services = [.. Enumerable.Range(0, 100).Select(index => Site.Web with { Name = new($"service:s{index:00}") })];
        ClusterView lost = In(NodeState.Lost) with { Services = [.. services.Select(one => one with { Health = ServiceHealth.Unknown })] };

        Pass(lost, rounds: 2);
        ServiceView[] moved = [.. services.Select(one => one with { Owner = new("n2"), LastOwner = Site.N1, Since = _now })];
        Pass(Reporting(In(NodeState.Fenced), "silent") with { Services = moved }, rounds: 20);
        Pass(Reporting(In(NodeState.Online), "database"), rounds: 6);
        Assert.Equal("warning", Raised);
        Pass(Healthy, rounds: 3);

        Assert.Equal("warning end", Raised);
        Assert.Matches("(?s)^n1 is lost.*service:s00.* and 97 more", _alerts[0].Text);
        Assert.Equal(100, _alerts[1].Change.Services?.Count);
    }

    [Fact]
    public void A_lost_machine_that_is_not_fenced_becomes_critical()
    {
        Pass(In(NodeState.Lost) with { Services = [Site.Web with { Health = ServiceHealth.Unknown }] }, rounds: 12);

        Assert.Equal("warning critical", Raised);
    }

    [Fact]
    public void A_planned_reboot_raises_nothing_until_it_takes_too_long()
    {
        Pass(Reporting(Healthy.With("n1", node => node with { IsDrained = true }), "broker"), rounds: 12);
        Pass(Reporting(In(NodeState.Left), "silent"), rounds: 60);
        Pass(Reporting(In(NodeState.Online), "database"), rounds: 12);
        Pass(Healthy, rounds: 12);
        Assert.Equal("", Raised);

        Pass(Reporting(In(NodeState.Left), "silent"), rounds: 200);
        Assert.Equal("warning", Raised);
    }

    [Fact]
    public void Planned_work_excuses_no_fault_of_another_machine_or_of_a_service()
    {
        ClusterView drained = Healthy.With("n1", node => node with { IsDrained = true });

        Pass(Reporting(drained, "etcd", "n2"), rounds: 3);
        Pass(Reporting(drained, "etcd", "n2") with { Services = [Unplaced] }, rounds: 3);

        Assert.Equal("warning critical", Raised);
    }

    [Fact]
    public void Forgotten_work_becomes_a_warning_after_an_hour()
    {
        ClusterView cluster = Judged(Healthy.With("n1", node => node with { IsDrained = true }) with
        {
            IsMaintenance = true, Services = [Site.Web with { Flags = ["frozen"], Health = ServiceHealth.Degraded }],
        });
        var since = PlannedWork.Since(cluster, new Dictionary<string, DateTimeOffset>(), _now);

        Assert.Equal(["note", "note", "note"], SeveritiesAfter(60));
        Assert.Equal(["warning", "warning", "warning"], SeveritiesAfter(61));

        IEnumerable<string> SeveritiesAfter(int minutes) =>
            Judged(cluster with { OverdueWork = PlannedWork.Overdue(since, _now.AddMinutes(minutes)) })
                .Findings!.Select(one => one.Severity);
    }

    [Fact]
    public void Work_on_a_frozen_daemon_is_a_note_for_a_quarter_of_an_hour()
    {
        FindingView loss = new() { Severity = "warning", Check = "node-loss", Code = "node-loss", Service = Site.Web.Name, Text = "" };
        ClusterView cluster = Judged(Healthy with { Services = [Site.Web with { Flags = ["frozen"], Health = ServiceHealth.Down }] });
        var since = PlannedWork.Since(cluster, new Dictionary<string, DateTimeOffset>(), _now);

        Assert.Equal(["note", "note"], SeveritiesAfter(15));
        Assert.Equal(["critical", "note"], SeveritiesAfter(16));

        IEnumerable<string> SeveritiesAfter(int minutes) => ClusterFindings
            .Of(Configuration, cluster with { OverdueWork = PlannedWork.Overdue(since, _now.AddMinutes(minutes)) }, [loss])
            .Select(finding => finding.Severity);
    }

    [Theory]
    [InlineData(false, "")]
    [InlineData(true, "critical")]
    public void A_service_that_a_forced_drain_has_stopped_is_no_incident_unless_it_fails(bool hasFailed, string alerts)
    {
        ServiceView stopped = Unplaced with { IsDisplaced = true, LastOwner = Site.N1, HasFailedEverywhere = hasFailed };

        Pass(Healthy.With("n1", node => node with { IsDrained = true }) with { Services = [stopped] }, rounds: 12);

        Assert.Equal(alerts, Raised);
    }

    [Fact]
    public void A_service_that_starts_nowhere_is_critical_also_while_it_is_tried_again()
    {
        ServiceView failing = Unplaced with { HasFailedEverywhere = true, CheckResult = CheckResult.Failed };

        foreach (ServiceState state in (ServiceState[])[ServiceState.Stopped, ServiceState.Starting, ServiceState.Stopping])
        {
            Pass(Healthy with { Services = [failing with { State = state, Since = _now }] });
        }

        Assert.Equal("critical", Raised);
    }

    [Fact]
    public void A_service_that_waits_for_a_slow_start_is_being_recovered()
    {
        ServiceView starting = Site.Web with { State = ServiceState.Starting, Health = ServiceHealth.Down };

        Pass(Healthy with { Services = [Unplaced with { Name = new("service:app") }, starting] }, rounds: 12);

        Assert.Equal("warning", Raised);
    }

    [Fact]
    public void A_later_outage_of_another_service_has_its_own_alert_and_so_has_a_relapse()
    {
        ServiceView other = Unplaced with { Name = new("service:mail") };

        Pass(Healthy with { Services = [Unplaced, other] }, rounds: 3);
        Pass(Healthy with { Services = [Unplaced] }, rounds: 4);
        Pass(Healthy with { Services = [Unplaced, other] }, rounds: 3);

        Assert.Equal("critical critical", Raised);
        Assert.Equal(other.Name, _alerts[1].Change.Finding.Service);
    }

    [Fact]
    public void No_incident_ends_while_the_state_is_unconfirmed()
    {
        Pass(Healthy with { Services = [Unplaced] }, rounds: 3);
        Pass(Healthy with { Freshness = Freshness.Stale }, rounds: 6);

        Assert.Equal("critical", Raised);
    }

    [Fact]
    public void An_examined_finding_ends_with_its_fact()
    {
        FindingView device = new() { Severity = "warning", Check = "fencing", Code = "fence-device", Subject = "pdu", Text = "" };
        FindingView loss = device with { Check = "node-loss", Code = "node-loss" };
        ClusterView failing = Healthy with { Warnings = [new() { Kind = "fence-device", Subject = "pdu", Text = "" }] };
        Examination examination = new(_now) { Digest = Examination.DigestOf(failing), Findings = [device, loss] };

        Assert.Equal([device, loss], examination.FindingsIn(failing with { Services = [Site.Web with { Epoch = 9 }] }));
        Assert.Empty(examination.FindingsIn(Healthy with { Generation = 2 }));
    }

    private static ClusterView Reporting(ClusterView cluster, string kind, string server = "n1") => cluster with
    {
        Warnings = [Problems.AsWarning(new() { Server = server, Kind = kind, Severity = "down", Text = $"{kind} fails on {server}" })],
    };

    private ClusterView In(NodeState state) => Healthy.With("n1", node => node with { State = state, Since = _now });

    private ClusterView Judged(ClusterView cluster) =>
        cluster with { ConfirmedAt = _now, Findings = ClusterFindings.Of(Configuration, cluster with { ConfirmedAt = _now }, []) };

    private void Pass(ClusterView cluster, int rounds = 1)
    {
        for (int round = 0; round < rounds; round++, _now += TimeSpan.FromSeconds(5))
        {
            _changes = _changes.After(Judged(cluster), _changes.Open, _now);
            _alerts.AddRange(_changes.Events);
        }
    }
}
