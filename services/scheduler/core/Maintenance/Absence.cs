using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Diagnostics;
using Quorate.Scheduler.Core.Redundancy;

namespace Quorate.Scheduler.Core.Maintenance;

/// <summary>Decides whether quorum and the control plane can spare a machine now (docs/decisions/0067).</summary>
/// <remarks>A drained node counts as present, because it still votes and runs its engines. One that is shutting down does not.</remarks>
/// <param name="Status">The cluster with its control plane.</param>
/// <param name="Membership">The newest membership.</param>
/// <param name="Configuration">The active configuration.</param>
internal sealed record Absence(ClusterView Status, MembershipChanged Membership, ClusterConfiguration Configuration)
{
    /// <summary>Another node whose turn it is in a running roll. It may go down at any time.</summary>
    public NodeName? Rolled { get; init; }

    private NodeName[] Away => [.. Status.Nodes.Where(node => !IsPresent(node) || node.Name == Rolled).Select(node => node.Name)];

    private string RollNote => Rolled is { } node ? $" A roll is at work on {node}." : "";

    public static bool IsPresent(NodeView node) => node is { State: NodeState.Online, IsHandingOver: false };

    /// <summary>What the absence would cost only because something else is missing now. Each names what must return.</summary>
    public IEnumerable<string> Obstacles(NodeName node)
    {
        if (!Matters(node))
        {
            yield break;
        }

        if (Away.Length > 0 && !KeepsQuorum([node, .. Away]) && KeepsQuorumIfAllReturn(node))
        {
            yield return $"Without {node} the cluster has no quorum, and all services stop. {Names(Away)} must return first.{RollNote}";
        }

        if (ControlPlaneLoss.Of(node, Repaired(), isPlanned: true) is null
            && ControlPlaneLoss.Of(node, WithAbsentServers(), isPlanned: true) is var (effect, remedy))
        {
            yield return $"Without {node}, {effect}. {remedy}".TrimEnd() + RollNote;
        }
    }

    /// <summary>What the absence would cost even if nothing else were missing. Maintenance mode keeps the services through that.</summary>
    public IEnumerable<string> Cautions(NodeName node)
    {
        if (!Matters(node) || Status.Nodes.Count == 1)
        {
            yield break;
        }

        if (!KeepsQuorumIfAllReturn(node))
        {
            yield return $"Without {node} the cluster has no quorum, and all services stop.";
        }
        else if (ControlPlaneLoss.Of(node, Repaired(), isPlanned: true) is var (effect, _))
        {
            yield return $"Without {node}, {effect}.";
        }
    }

    private static string Names(IEnumerable<NodeName> nodes) => Problems.Enumerate([.. nodes.Select(node => node.Value)]);

    private static ComponentView[] Up(IEnumerable<ComponentView> components) =>
        [.. components.Select(component => component with { State = ComponentState.Up })];

    private bool Matters(NodeName node) =>
        Status is { IsQuorate: true, IsMaintenance: false } && node != Rolled
        && Status.Nodes.Any(known => known.Name == node && IsPresent(known));

    private bool KeepsQuorum(HashSet<NodeName> down) =>
        QuorumForecast.Without(Membership, Configuration, down, default, isRecounted: false).IsQuorate;

    private bool KeepsQuorumIfAllReturn(NodeName node)
    {
        MembershipChanged whole = Membership with
        {
            Nodes = [.. Membership.Nodes.Select(member => member with { State = NodeState.Online })],
            Votes = Membership.Votes + Status.Nodes.Where(other => other.State != NodeState.Online).Sum(other => other.Votes),
        };
        return QuorumForecast.Without(whole, Configuration, new HashSet<NodeName> { node }, default, isRecounted: false).IsQuorate;
    }

    /// <summary>The report of a server that has just gone down still looks healthy for some seconds.</summary>
    private ClusterView WithAbsentServers() => WithServers(Status, server =>
        Array.FindIndex(Away, node => ControlPlaneLoss.IsHost(server.Name, node)) < 0 ? server.Problems :
        [
            new()
            {
                Server = server.Name, Kind = Problems.Silent, Severity = Problems.Down, Text = $"{server.Name} is offline",
                Remedy = $"{server.Name} must return first.",
            },
        ]);

    /// <summary>The same layout without any fault.</summary>
    private ClusterView Repaired() => Status.ControlPlane is not { } plane ? Status : WithServers(
        Status with
        {
            Warnings = null,
            ControlPlane = plane with
            {
                QuorumReplicas = Up(plane.QuorumReplicas), Schedulers = Up(plane.Schedulers), Brokers = Up(plane.Brokers),
                Database = plane.Database with { State = ComponentState.Up }, StreamingStandbys = null,
            },
        },
        static _ => []);

    private static ClusterView WithServers(ClusterView cluster, Func<ServerView, IReadOnlyList<ProblemView>> problems) =>
        cluster.ControlPlane is not { Servers: { } servers } plane ? cluster : cluster with
        {
            ControlPlane = plane with { Servers = [.. servers.Select(server => server with { Problems = problems(server) })] },
        };
}
