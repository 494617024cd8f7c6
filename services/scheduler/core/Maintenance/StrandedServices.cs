using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model;
using Quorate.Model.Clones;
using Quorate.Scheduler.Core.Diagnostics;
using Quorate.Scheduler.Core.Redundancy;

namespace Quorate.Scheduler.Core.Maintenance;

/// <summary>Finds the services that a drain would stop, or leave on a machine that is about to go down.</summary>
internal static class StrandedServices
{
    private const int NamedMax = 5;

    /// <param name="node">The node to drain.</param>
    /// <param name="cluster">The status before the drain.</param>
    /// <param name="drain">The simulated drain.</param>
    /// <param name="allowsRestart">The operator accepts the stop of a primary that has no successor.</param>
    public static string[] Of(NodeName node, ClusterView cluster, SimulationView drain, bool allowsRestart)
    {
        string[] stranded =
        [
            .. from planned in drain.Services
               join service in cluster.Services on planned.Name equals service.Name
               where service.State is ServiceState.Started or ServiceState.Starting
               let reason = ReasonOf(node, cluster, service, planned, allowsRestart)
               where reason is not null
               select PlainText.Line(reason),
        ];
        return stranded.Length == 0 ? [] :
        [
            .. stranded.Take(NamedMax),
            .. stranded.Length > NamedMax ? [$"The same holds for {stranded.Length - NamedMax} more services."] : Array.Empty<string>(),
            .. Remedy(node, cluster),
        ];
    }

    private static string? ReasonOf(
        NodeName node, ClusterView cluster, ServiceView service, SimulatedServiceView planned, bool allowsRestart)
    {
        bool isHere = service.Owner == node;
        if (isHere && service.Flags.Contains("frozen"))
        {
            return $"{service.Name} is frozen and would stay on {node}. Run: quorate unfreeze {ShellWord.Of(service.Name)}";
        }

        if (service.Name.Type == CloneMember.CloneType)
        {
            return isHere && !cluster.Services.Any(other => other.Name.Type == CloneMember.CloneType && other.CloneName == service.CloneName
                && other is { State: ServiceState.Started, Owner: { } owner } && owner != node)
                ? $"{service.Name} is the last running instance of its clone." : null;
        }

        if (isHere && planned.Node is { } target && target != node && service.FailsOn?.Contains(target) == true)
        {
            return $"{service.Name} would move to {target}, where its verification fails. See why with: quorate doctor";
        }

        return planned.Action == "stop"
            ? $"{service.Name} would stop: {string.Join("; ", planned.Reason.TrimEnd('.').Split("; ").Distinct())}. "
                + "If it may, disable it first."
            : isHere && service.Name.Type == CloneMember.RoleType && planned.Node == node && !allowsRestart && !cluster.IsMaintenance
                ? $"{service.Name} has no replica that could take over: {planned.Reason.TrimEnd('.')}."
                : null;
    }

    private static IEnumerable<string> Remedy(NodeName node, ClusterView cluster)
    {
        NodeView[] others = [.. cluster.Nodes.Where(other => other.Name != node)];
        if (others.Where(other => other.IsDrained && Absence.IsPresent(other)).Select(other => other.Name.Value).ToArray()
            is [var firstNode, ..] drained)
        {
            yield return $"{Problems.Enumerate(drained)} {(drained.Length == 1 ? "is" : "are")} still drained. "
                + $"Run: quorate undrain {ShellWord.Quote(firstNode)}";
        }

        if (others.Where(other => !Absence.IsPresent(other)).Select(other => other.Name.Value).ToArray() is [_, ..] away)
        {
            yield return $"{Problems.Enumerate(away)} {(away.Length == 1 ? "is" : "are")} not online.";
        }
    }
}
