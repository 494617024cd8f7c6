using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core.Diagnostics;
using static Quorate.Scheduler.Core.Findings.Severity;

namespace Quorate.Scheduler.Core.Findings;

/// <summary>The findings about services. The health of each gives at most one.</summary>
internal static class ServiceFindings
{
    /// <summary>A start or stop is only a note until it has taken this long.</summary>
    private static readonly TimeSpan OperationTimeUsual = TimeSpan.FromSeconds(30);

    /// <summary>A service comes after those that it needs or follows.</summary>
    public static IEnumerable<FindingView> Of(ClusterConfiguration configuration, ClusterView cluster)
    {
        Dictionary<ServiceName, FindingView> findings = [];
        foreach (ServiceView service in cluster.Services)
        {
            if (Judge(service, configuration.FindService(service.Name), cluster) is var (code, severity, text))
            {
                findings[service.Name] = new()
                {
                    Code = code, Severity = severity, Check = "service", Service = service.Name, Subject = service.Name.Value,
                    Text = $"{service.Name} {text.TrimEnd('.')}.", Remedy = $"Run: quorate why {ShellWord.Of(service.Name)}",
                };
            }
        }

        return findings.OrderBy(pair => configuration.FindService(pair.Key) is { } service
            && service.Needs.Concat(service.Hosts.SelectMany(host => host.Hosts)).Any(findings.ContainsKey)).Select(pair => pair.Value);
    }

    /// <summary>An interrupted job does not lower the health of its service, whose timer still works.</summary>
    public static IEnumerable<FindingView> OfJobs(ClusterView cluster) =>
        from service in cluster.Services
        where service is { InterruptedRunAt: not null, Health: not ServiceHealth.Off }
        select new FindingView
        {
            Code = "job-interrupted", Severity = Warning, Check = "timer", Service = service.Name, Subject = service.Name.Value,
            Text = $"The timer's job of {service.Name} that began at {service.InterruptedRunAt?.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC "
                + "was interrupted by a stop or by the loss of its node, and is not repeated.",
            Remedy = "Check its result. To repeat it before the next run is due, start the job's unit on the owner with systemctl.",
        };

    private static (string Code, string Severity, string Text)? Judge(
        ServiceView service, ServiceDefinition? definition, ClusterView cluster)
    {
        string reason = service.HealthReason ?? service.Reason;
        string flags = string.Join(" and ", service.Flags);
        return service switch
        {
            { State: ServiceState.Failed } => ("service-failed", Warning, $"has failed and does not fail over: {reason}"),
            { Health: ServiceHealth.Down } and ({ State: ServiceState.Started }
                or { State: ServiceState.Disabled, CheckResult: CheckResult.Failed }) => ("service-down", Warning, $"is down: {reason}"),
            { Health: ServiceHealth.Unknown } when cluster.Nodes.Any(node => node.Name == service.Owner
                && (node.State != NodeState.Online || BusProblems.IsSilent(node.Problems))) =>
                ("service-unknown", Warning, $"may be down: {reason}"),
            { Flags.Count: > 0 } => service.Health switch
            {
                ServiceHealth.Down => ("service-down", Warning, $"is {flags}: {reason}"),
                ServiceHealth.Degraded => ("service-degraded", Warning, $"is {flags}: {reason}"),
                _ => ("service-flagged", Warning, $"is {flags}"),
            },
            { CloneName: not null, Health: ServiceHealth.Off } => null,
            { State: ServiceState.Stopped or ServiceState.Recoverable or ServiceState.Recovering } =>
                (service.Health == ServiceHealth.Off ? "service-stopped" : "service-down", Warning,
                    $"is enabled but not running: {reason}"),
            { Health: null or ServiceHealth.Ok or ServiceHealth.Off } => null,
            // A finding about the cluster explains the health of all services.
            _ when cluster is { IsQuorate: false } or { Freshness: Freshness.Stale or Freshness.Unknown } => null,
            { State: ServiceState.Started, Health: ServiceHealth.Degraded, CheckResult: CheckResult.Pending }
                when cluster.ConfirmedAt - service.Since < StartPeriodOf(definition) => ("service-busy", Note, $"is starting: {reason}"),
            { State: ServiceState.Started, Health: ServiceHealth.Degraded } =>
                cluster.IsMaintenance ? null : ("service-degraded", Warning, $"is degraded: {reason}"),
            { CheckResult: CheckResult.Failed } => ("service-down", Warning, $"is down: {reason}"),
            { State: ServiceState.Started or ServiceState.Disabled, Health: ServiceHealth.Unknown } =>
                ("service-unknown", Warning, $"is in an unknown state: {reason}"),
            _ => ("service-busy", service.State is ServiceState.Starting or ServiceState.Stopping
                && cluster.ConfirmedAt - service.Since > OperationTimeUsual ? Warning : Note, $"is busy: {reason}"),
        };
    }

    private static TimeSpan? StartPeriodOf(ServiceDefinition? service) =>
        service is null ? null : ResourceOrder.Start(service.Tree).Max(resource => RequestCheck.Of(resource)?.StartPeriod);
}
