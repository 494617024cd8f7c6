using Quorate.Contracts;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Capacity;

/// <summary>Frees a node for an exclusive service by displacing an exclusive service with a higher number.</summary>
/// <remarks>Source: rgmanager.md 4.6, exclusive priority.</remarks>
internal sealed class ExclusiveDisplacement(PlacementState state)
{
    /// <summary>The services that must leave their nodes, and for whom.</summary>
    public Dictionary<ServiceRecord, ServiceName> Displaced { get; } = [];

    /// <summary>Displaces the only service on the best possible node, and returns the plan to wait for that; null if none can be.</summary>
    public ServicePlan? AwaitNode(ServiceContext context)
    {
        if (context.Definition.Exclusive == 0 || state.Correction is not null)
        {
            return null;
        }

        ServiceRecord? victim = context.Scores
            .Where((score, index) => score.Score > Score.Illegal && state.Occupancy.ServicesOn(index) == 1)
            .OrderByDescending(score => score.Score)
            .SelectMany(score => state.Index.Exclusives.Where(record => MustYield(record, score.Node, context))).FirstOrDefault();
        if (victim is null)
        {
            return null;
        }

        Displaced[victim] = context.Record.Name;
        return context.LeaveDown($"it is exclusive and waits until {victim.Name}, of a lower priority, has left {victim.Owner}")
            with { AwaitedNode = victim.Owner };
    }

    /// <summary>The plan for a service that must leave.</summary>
    public ServicePlan Plan(ServiceContext context)
    {
        string reason = $"{Displaced[context.Record]} is exclusive with a higher priority and needs {context.Record.Owner}";
        return context.BestNode() is { } node && node != context.Record.Owner
            ? context.MoveTo(node, $"{reason}; moving to {node}")
            : context.Stop($"{reason}; no other node can take this one");
    }

    private bool MustYield(ServiceRecord record, NodeName node, ServiceContext to) =>
        record.IsSteady && state.FutureNodeOf(record) == node && record.Owner == node
        && state.Configuration.FindService(record.Name)?.Exclusive > to.Definition.Exclusive
        && !state.IsParked(record.Name) && !Displaced.ContainsKey(record) && state.Constraints.Objection(to.Record.Name, node) is null;
}
