using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model.Clones;
using Quorate.Quorum.Core;
using Quorate.Scheduler.Core.Diagnostics;
using Quorate.Scheduler.Core.Findings;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Honesty;

/// <summary>Compares health, findings and alerts with what runs on the machines.</summary>
internal sealed class HonestyJudge(SimulatedCluster cluster, ClusterReport report)
{
    /// <summary>A first check, the rounds of an alert, and a margin.</summary>
    public const int Grace = 30_000;

    private const int Round = 5_000;
    private const int Sample = 250;

    private readonly World _world = cluster.World;
    private readonly Dictionary<ServiceName, (bool IsWell, long Since)> _truth = [];
    private long _flappedAt;
    private IncidentChanges _changes = IncidentChanges.None;

    public NodeName? Drained { get; set; }

    public bool HasOpenAlert => !_changes.Open.IsEmpty;

    /// <summary>The services that should run and do not, or whose run is about to fail.</summary>
    public ServiceName[] Broken() =>
    [
        .. from service in cluster.Configuration.Services
           where Drained is null || service.InClone?.Node != Drained
           where !cluster.Machines.Any(machine => machine.Running.ContainsKey(service.Name) && machine.RunFaults[service.Name] == default)
           select service.Name,
    ];

    /// <summary>After the repair, every view gets its time again.</summary>
    public void Begin()
    {
        Drained = null;
        _truth.Clear();
    }

    public void Watch(int samples = 0)
    {
        ServiceName[] broken = Broken();
        foreach (ServiceName service in cluster.Services)
        {
            bool isWell = !broken.Contains(service) && !LacksReplica(service);
            _truth[service] = _truth.TryGetValue(service, out var known) && known.IsWell == isWell ? known : (isWell, _world.Now);
        }

        if (samples % (Round / Sample) == 0)
        {
            Compare(report.Status());
        }

        _world.After(Sample, null, () => Watch(samples + 1));
    }

    private bool LacksReplica(ServiceName service) => service.Type == CloneMember.RoleType && cluster.Machines.All(machine =>
        machine.Running.ContainsKey(service) || machine.CloneAgent is { Lags: true, Score: null or < 0 });

    private void Compare(ClusterView status)
    {
        _changes = _changes.After(
            status with { Findings = ClusterFindings.Of(cluster.Configuration, status, []) }, _changes.Open, report.Now);
        _changes.Events.ToList().ForEach(change => _world.Tell($"alert: {change.Text}"));
        DoctorView doctor = Doctor.Examine(cluster.Configuration, status, [], null);
        // The flag stays for minutes after the last failure, by design.
        _flappedAt = status.Services.Any(service => service.Flags.Contains("flapping")) ? _world.Now : _flappedAt;
        bool isAllWell = Drained is null && _world.Now - _flappedAt >= Grace
            && _truth.Values.All(truth => truth.IsWell && _world.Now - truth.Since >= Grace);
        foreach (ServiceView service in status.Services.Where(one => _world.Now - _truth[one.Name].Since >= Grace))
        {
            (bool InHealth, bool InDoctor, bool InAlert) shown = (
                service.Health is not (ServiceHealth.Ok or ServiceHealth.Off),
                doctor.Findings.Any(finding => finding.Service == service.Name && Severity.IsProblem(finding)),
                _changes.Open.Any(incident => incident.Keys.Contains($"service/{service.Name}")));
            if (!_truth[service.Name].IsWell && shown != (true, true, true))
            {
                _world.Violate($"hidden trouble: {service.Name} shows in health, doctor and an alert: {shown}; {service.HealthReason}");
            }
            else if (isAllWell && shown != default)
            {
                _world.Violate($"false trouble: {service.Name} shows in health, doctor and an alert: {shown}; {service.HealthReason}");
            }
        }
    }
}
