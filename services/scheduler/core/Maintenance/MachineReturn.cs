using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Diagnostics;
using Quorate.Scheduler.Core.Redundancy;

namespace Quorate.Scheduler.Core.Maintenance;

/// <summary>Decides whether a machine is back with all its parts.</summary>
internal static class MachineReturn
{
    /// <summary>Nothing may be missing for this long, because a server's report lags behind its engines by two rounds.</summary>
    public static readonly TimeSpan SteadyTime = TimeSpan.FromSeconds(10);

    public static IEnumerable<string> Missing(NodeView node, ClusterView status) =>
        status.Freshness != Freshness.Fresh ? ["no quorum replica confirms the state of the cluster"]
        : !Absence.IsPresent(node) ? [$"{node.Name} is {(node.IsHandingOver ? "shutting down" : node.State.ToString().ToLowerInvariant())}"]
        : [
            .. node.Problems.Where(problem => problem.BlocksStarts).Select(problem => $"{node.Name} is unhealthy: {problem.Reason}"),
            .. status.ControlPlane is { } plane ? OfControlPlane(node.Name, status, plane) : [],
        ];

    private static IEnumerable<string> OfControlPlane(NodeName node, ClusterView status, ControlPlaneView plane)
    {
        ServerView? own = plane.Servers?.FirstOrDefault(server => ControlPlaneLoss.IsHost(server.Name, node));
        IEnumerable<ProblemView> ofPair = (plane.Servers ?? []).SelectMany(server => server.Problems)
            .Where(problem => own is not null && problem.Kind == Problems.OneCopy);
        foreach (ProblemView problem in (own?.Problems ?? []).Where(IsOfEngine).Union(ofPair))
        {
            yield return problem.Text;
        }

        foreach (ComponentView replica in plane.QuorumReplicas.Concat(plane.Schedulers).Where(replica => replica.State != ComponentState.Up
            && replica.Name.Split('-', 2) is ["quorum" or "scheduler", var machine] && ControlPlaneLoss.IsHost(machine, node)))
        {
            yield return $"{replica.Name} is {replica.State}";
        }

        string[] hosts = [.. (plane.DatabaseHosts ?? []).Select(host => host.Split(':')[0])];
        int expected =
            hosts.Count(host => status.Nodes.Any(other => Absence.IsPresent(other) && ControlPlaneLoss.IsHost(host, other.Name)));
        if (hosts.Any(host => ControlPlaneLoss.IsHost(host, node)) && !(plane.StreamingStandbys >= expected - 1))
        {
            yield return $"{plane.StreamingStandbys ?? 0} of {expected - 1} standbys of the database are streaming";
        }
    }

    /// <summary>A pair without fence devices never takes over, and a witness is another machine.</summary>
    private static bool IsOfEngine(ProblemView problem) => problem.Kind == Problems.Repair
        || problem is { Severity: Problems.Down, Kind: not (Problems.Takeover or Problems.Witness or Problems.Layout) };
}
