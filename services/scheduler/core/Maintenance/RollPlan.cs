using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Model.Clones;
using Quorate.Scheduler.Core.Diagnostics;

namespace Quorate.Scheduler.Core.Maintenance;

/// <summary>The decisions before a roll begins: whether the request is valid, the order of the nodes, and what it leaves out.</summary>
internal static class RollPlan
{
    public const int TimeLimitSecondsDefault = 1_800;

    private const int TimeLimitSecondsMax = 86_400;
    private const int CommandLengthMax = 8_000;

    /// <summary>Why the request is invalid; null if it is valid.</summary>
    public static string? FaultOf(StartRoll request, ClusterView cluster) => FaultOf(request) ?? FaultOf(request.Nodes, cluster);

    public static string? FaultOf(StartRoll request) => request switch
    {
        { Command: null, Reboots: not true } => "a roll needs a command, a reboot, or both",
        { Command: { } command } when string.IsNullOrWhiteSpace(command) || command.Length > CommandLengthMax || command.Contains('\0') =>
            $"the command must have 1 to {CommandLengthMax} characters, and no NUL",
        { TimeLimitSeconds: < 1 or > TimeLimitSecondsMax } => $"the time limit must be 1 to {TimeLimitSecondsMax} seconds",
        _ => null,
    };

    public static string? FaultOf(IReadOnlyList<NodeName>? nodes, ClusterView cluster) => nodes is not null
        && (nodes.Count == 0 || nodes.Intersect(cluster.Nodes.Select(node => node.Name)).Count() != nodes.Count)
            ? $"the nodes must be some of {string.Join(", ", cluster.Nodes.Select(node => node.Name))}, each named once"
            : null;

    /// <summary>The database's primary comes last, so that it moves once. A bad update first meets the node that matters least.</summary>
    /// <param name="cluster">The status.</param>
    /// <param name="primary">The host of the database's primary, if known.</param>
    public static NodeName[] Order(ClusterView cluster, string? primary) =>
    [
        .. from node in cluster.Nodes
           let services = DrainProgress.Movable(node.Name, cluster)
           orderby primary is not null && ControlPlaneLoss.IsHost(primary, node.Name), !node.IsDrained,
               services.Count(service => service.Type == CloneMember.RoleType), services.Length
           select node.Name,
    ];

    /// <summary>Why no node of the roll could have its turn now, whatever it runs.</summary>
    public static IEnumerable<string> Obstacles(ClusterView cluster, IEnumerable<NodeName> nodes) =>
        RollFaults.OfModes(cluster).Select(fault => $"{char.ToUpperInvariant(fault[0])}{fault[1..]}.")
            .Concat(cluster.Nodes.IntersectBy(nodes, node => node.Name).Where(node => !Absence.IsPresent(node))
                .Select(node => $"{node.Name} is not online, and must return first."));

    public static IEnumerable<string> Notes(ClusterView cluster, IReadOnlyList<NodeName> nodes) =>
    [
        .. cluster.ControlPlane?.Witness is { } witness
            ? [$"The witness {witness.Name} is not a node. Update and reboot it yourself, while no roll runs."] : Array.Empty<string>(),
        .. cluster.Nodes.Where(node => node.IsDrained && nodes.Contains(node.Name))
            .Select(node => $"{node.Name} is drained already, and stays drained."),
    ];
}
