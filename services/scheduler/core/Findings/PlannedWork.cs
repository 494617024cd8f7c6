using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Core.Findings;

/// <summary>Tells what an operator has asked for, and when that has taken too long.</summary>
internal static class PlannedWork
{
    private static readonly TimeSpan TimeMax = TimeSpan.FromHours(1);

    /// <summary>For a machine that has shut down, and for the daemon of a frozen service.</summary>
    private static readonly TimeSpan DownTimeMax = TimeSpan.FromMinutes(15);

    public static bool IsOrdered(FindingView finding, ServiceView? service) => finding.Code switch
    {
        "maintenance" or "locked" or "node-drained" or "service-stopped" => true,
        "service-down" => service is { State: ServiceState.Started } && service.Flags.Contains("frozen"),
        "service-flagged" or "service-degraded" =>
            service is { Flags: [_, ..] flags, CheckResult: not CheckResult.Failed } && flags.All(flag => flag is "frozen" or "banned"),
        _ => false,
    };

    public static bool IsRestrained(ServiceView service) => service.Flags.Any(flag => flag is "frozen" or "banned");

    /// <summary>True while the machine is drained, or has shut down in order.</summary>
    public static bool Excuses(NodeView node, ClusterView cluster) => node.State switch
    {
        NodeState.Online => node.IsDrained && cluster.OverdueWork?.Contains($"node-drained {node.Name}") != true,
        NodeState.Left => cluster.ConfirmedAt - node.Since <= DownTimeMax,
        _ => false,
    };

    /// <summary>Since when each present piece of work has been seen, by the key of its finding.</summary>
    public static SortedDictionary<string, DateTimeOffset> Since(
        ClusterView cluster, IReadOnlyDictionary<string, DateTimeOffset> stored, DateTimeOffset now)
    {
        Dictionary<ServiceName, ServiceView> services = cluster.Services.ToDictionary(service => service.Name);
        return new(
            (cluster.Findings ?? []).Where(one => IsOrdered(one, one.Service is { } name ? services.GetValueOrDefault(name) : null))
                .Select(KeyOf).Distinct().ToDictionary(key => key, key => stored.GetValueOrDefault(key, now)),
            StringComparer.Ordinal);
    }

    public static HashSet<string> Overdue(IReadOnlyDictionary<string, DateTimeOffset> since, DateTimeOffset now) =>
        [.. since.Where(work => now - work.Value > TimeMaxOf(work.Key)).Select(work => work.Key)];

    public static string KeyOf(FindingView finding) => $"{finding.Code} {finding.Subject}";

    private static TimeSpan TimeMaxOf(string key) => key.StartsWith("service-down ", StringComparison.Ordinal) ? DownTimeMax : TimeMax;
}
