using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Diagnostics;

namespace Quorate.Scheduler.Core.Maintenance;

/// <summary>The faults at which a roll pauses. The text of a fault stays the same while it lasts.</summary>
internal static class RollFaults
{
    /// <summary>A roll cannot run during these, so a resume does not accept them.</summary>
    public static IEnumerable<string> OfModes(ClusterView cluster) => new[]
    {
        cluster.IsQuorate ? null : "the cluster has no quorum",
        cluster.IsMaintenance ? "the cluster is in maintenance mode" : null,
        cluster.IsLocked ? "the cluster is locked" : null,
    }.OfType<string>();

    /// <param name="cluster">The status.</param>
    /// <param name="excused">The node whose absence is planned.</param>
    public static IEnumerable<string> Of(ClusterView cluster, NodeName? excused) =>
    [
        .. cluster.Nodes.Where(node => node.Name != excused && !Absence.IsPresent(node)).Select(node => $"{node.Name} is not online"),
        .. cluster.Services.Where(service => service.Health != ServiceHealth.Off
                && (service.State is ServiceState.Failed or ServiceState.Recoverable || service.CheckResult == CheckResult.Failed))
            .Select(service => $"{service.Name} has failed (quorate why {ShellWord.Of(service.Name)} shows where)"),
    ];
}
