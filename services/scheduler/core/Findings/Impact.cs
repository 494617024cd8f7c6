using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Health;
using Quorate.Scheduler.Core.Redundancy;

namespace Quorate.Scheduler.Core.Findings;

/// <summary>Gives each problem its severity, for every interface (decision 0068).</summary>
/// <remarks>An outage is critical, and planned work is a note until it takes too long. Any other problem is a warning.</remarks>
internal sealed class Impact(ClusterConfiguration configuration, ClusterView cluster)
{
    /// <summary>A lost node that is not fenced by then needs an operator.</summary>
    private static readonly TimeSpan FencingTimeUsual = TimeSpan.FromSeconds(30);

    /// <summary>A service may be without a node for so long between its stop and its start.</summary>
    private static readonly TimeSpan PlacementTimeUsual = TimeSpan.FromSeconds(5);

    private readonly Dictionary<ServiceName, ServiceView> _services = cluster.Services.ToDictionary(service => service.Name);
    private readonly NodeView[] _excused = [.. cluster.Nodes.Where(node => PlannedWork.Excuses(node, cluster))];

    public FindingView Judge(FindingView finding) => !Severity.IsProblem(finding) ? finding : finding with
    {
        Severity = IsOrdered(finding) ? Severity.Note
            : IsOutage(finding) ? Severity.Critical
            : IsExplained(finding) ? Severity.Note : Severity.Warning,
    };

    private bool IsOutage(FindingView finding) => finding.Code switch
    {
        "no-quorum" or "unconfirmed" or "failsafe" or "service-failed" or FindingCodes.ControlPlane + Problems.Node => true,
        FindingCodes.ControlPlane + Problems.Database =>
            finding.Subject is null && cluster.ControlPlane?.Database.State != ComponentState.Up,
        FindingCodes.ControlPlane + Problems.Bus => cluster.Freshness != Freshness.Fresh,
        "node-lost" or "fence-failed" => cluster.Services.Any(service => service.Owner == finding.Node && AwaitsOperator(service)),
        "stray" => finding.Severity == Severity.Critical,
        _ => ServiceOf(finding) is { } service && (service.RunsTwice || AwaitsOperator(service)),
    };

    private bool AwaitsOperator(ServiceView service) => service switch
    {
        { Health: ServiceHealth.Unknown, Owner: { } owner } => cluster.Nodes.Any(node => node.Name == owner && IsStuck(node)),
        { Health: not ServiceHealth.Down } => false,
        { HasFailedEverywhere: true } or { State: ServiceState.Started or ServiceState.Disabled } => true,
        { Owner: null } => !IsWithin(service.Since, PlacementTimeUsual) && !WaitsForAnother(service),
        _ => false,
    };

    private bool IsStuck(NodeView node) => node.State == NodeState.Online ? BusProblems.IsSilent(node.Problems)
        : !IsWithin(node.Since, FencingTimeUsual)
            || (cluster.Warnings ?? []).Any(warning => warning.Kind == "fence-failed" && warning.Subject == node.Name.Value);

    /// <summary>The finding of that other service says whether it is being recovered.</summary>
    private bool WaitsForAnother(ServiceView service) => configuration.FindService(service.Name) is { } definition
        && definition.Needs.Concat(definition.Hosts.SelectMany(host => host.Hosts)).Any(name =>
            _services.GetValueOrDefault(name) is { Health: not ServiceHealth.Off } needed && !MoveWatch.Works(needed));

    /// <summary>A drain leaves a service without a node only if it is forced.</summary>
    private bool IsOrdered(FindingView finding) => ServiceOf(finding) switch
    {
        { RunsTwice: true } => false,
        { IsDisplaced: true, State: ServiceState.Stopped, HasFailedEverywhere: false } service
            when Array.Exists(_excused, node => node.Name == service.LastOwner) => true,
        var service => PlannedWork.IsOrdered(finding, service) && cluster.OverdueWork?.Contains(PlannedWork.KeyOf(finding)) != true,
    };

    private bool IsExplained(FindingView finding) => (finding.Code == Examination.NodeLoss && IsRecoverySuspended(finding.Service))
        || Array.Exists(_excused, node => (finding.Code == "node-offline" && finding.Node == node.Name)
            || AbsenceEffects.Explains(node.Name, finding)
            || (finding.Code == "service-degraded" && ServiceOf(finding) is { LacksReplica: true }));

    /// <summary>That has a finding of its own, which becomes a warning in time.</summary>
    private bool IsRecoverySuspended(ServiceName? name) => cluster.IsMaintenance || cluster.IsLocked
        || cluster.Services.Any(service => service.Name == (name ?? service.Name) && PlannedWork.IsRestrained(service));

    private ServiceView? ServiceOf(FindingView finding) =>
        finding is { Check: "service", Service: { } name } ? _services.GetValueOrDefault(name) : null;

    private bool IsWithin(DateTimeOffset since, TimeSpan time) => cluster.ConfirmedAt - since <= time;
}
