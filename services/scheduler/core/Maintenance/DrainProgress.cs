using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model.Clones;
using Quorate.Scheduler.Core.Health;

namespace Quorate.Scheduler.Core.Maintenance;

/// <summary>Follows the services of a node in a drain and after it. The SQL view of nodes repeats <see cref="StateOf"/>.</summary>
internal static class DrainProgress
{
    public const string Draining = "draining";
    public const string Drained = "drained";

    /// <summary>So many services return at a time.</summary>
    private const int ReturnsMax = 8;

    public static string? StateOf(NodeView node, ClusterView cluster) =>
        !node.IsDrained ? null : Open(node.Name, cluster).Any() ? Draining : Drained;

    /// <summary>The services that may still run on the node, and those that have left it and do not work yet.</summary>
    public static IEnumerable<ServiceView> Open(NodeName node, ClusterView cluster) => cluster.Services.Where(service =>
        service.Owner == node || (service.LastOwner == node && service.Flags.Contains("held"))
        || (service is { IsDisplaced: true, Health: not ServiceHealth.Off } && !MoveWatch.Works(service)
            && !cluster.Nodes.Any(other => other.IsDrained && other.Name != node && other.Name == service.LastOwner)));

    /// <summary>The services that a drain of the node would move. An instance of a clone stops instead.</summary>
    public static ServiceName[] Movable(NodeName node, ClusterView cluster) =>
        [.. cluster.Services.Where(one => one.Owner == node && one.Name.Type != CloneMember.CloneType).Select(one => one.Name)];

    /// <summary>What must settle before more services return. A failback or a clone's instance may be starting by itself.</summary>
    public static ServiceView[] Unsettled(NodeName node, ClusterView cluster, IReadOnlyCollection<ServiceName> moved) =>
    [
        .. cluster.Services.Where(service => (service.Owner == node || moved.Contains(service.Name))
            && (service.State is ServiceState.Starting or ServiceState.Stopping or ServiceState.Migrating
                || service is { State: ServiceState.Started, CheckResult: CheckResult.Pending })),
    ];

    /// <summary>The next services to bring back: those that work on another node, are not frozen, and have not been asked yet.</summary>
    public static ServiceName[] NextToReturn(
        NodeName node, ClusterView cluster, IReadOnlyCollection<ServiceName> moved, IEnumerable<ServiceName> asked) =>
    [
        .. cluster.Services.IntersectBy(moved.Except(asked), service => service.Name)
            .Where(service => service.Owner != node && MoveWatch.Works(service) && !service.Flags.Contains("frozen"))
            .Select(service => service.Name).OrderBy(name => name.Type == CloneMember.RoleType).Take(ReturnsMax),
    ];
}
