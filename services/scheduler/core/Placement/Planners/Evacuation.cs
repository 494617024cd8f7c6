using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.Constraints;
using Quorate.Scheduler.Core.Placement.Rules;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Planners;

/// <summary>Plans for a service that runs on an unhealthy node. Unlike a drain, this never stops a service that cannot move.</summary>
internal static class Evacuation
{
    /// <summary>Null if neither the owner's health nor a failed migration decides the plan.</summary>
    public static ServicePlan? Plan(ServiceContext context, NodeName owner)
    {
        if (MigrationRetry.Plan(context, owner) is { } retry)
        {
            return retry;
        }

        MembershipView membership = context.Membership;
        if (membership.WhyUnhealthy(owner) is not { } why || membership.IsDrained(owner)
            || !FailoverDomainScore.Allows(context.Configuration, context.Definition, owner))
        {
            return null;
        }

        if (DependencyRules.ReasonToStop(context.State, context.Record) is { } missing)
        {
            return context.Stop(missing);
        }

        // A service that failed to start elsewhere and came back has no new candidates. Another attempt would only interrupt it again.
        if (!membership.IsEvacuating(owner) || (membership.CanStartOn(owner) && context.Newcomers.IsEmpty))
        {
            return context.Postpone($"it keeps running on {owner}, which {why}");
        }

        return (context.BestNode(isLastResort: false) ?? ChooseForGroup(context, owner)) is { } target
            ? context.MoveTo(target, $"{owner} {why}; moving to {target}", mustLeave: false)
            : context.Postpone($"{owner} {why}; it keeps running there because no healthy node can take it");
    }

    /// <summary>Leaves a service alone for now. On an evacuating node, its candidates are remembered for later.</summary>
    public static ServicePlan Defer(ServiceContext context, string reason) =>
        context.Record.Owner is { } owner && context.Membership.IsEvacuating(owner) ? context.Postpone(reason) : context.LeaveAlone(reason);

    /// <summary>The reconfiguration to apply now. It waits while the owner could not restart the resources that it stops.</summary>
    public static ServiceChange? ChangeOf(ServiceContext context, NodeName owner) =>
        context.Membership.ProblemsOf(owner).Any(problem => problem.BlocksStarts) ? null : context.Change;

    /// <summary>Colocated services bar each other from every other node. One moves first if a node can take them all.</summary>
    private static NodeName? ChooseForGroup(ServiceContext context, NodeName owner)
    {
        PlacementState state = context.State;
        List<ServiceRecord> group = [.. ServiceGraph.Closure([context.Record.Name], name => state.Constraints.Of(name)
            .Where(constraint => constraint.Colocate == Colocation.Always && state.Find(constraint.Other)?.Owner == owner)
            .Select(constraint => constraint.Other)).Select(name => state.Index.Records[name])];
        return Enumerable.Range(0, group.Count > 1 ? state.Nodes.Length : 0)
            .Where(index => context.Membership.IsAvailable(state.Nodes[index].Name) && group.All(member => CanMove(state, member, index)))
            .Where(index => state.Capacity?.Unfit(
                group.Select(member => (state.Configuration.ServicesByName[member.Name], member)), state.Nodes[index].Name)
                is null or [])
            .OrderByDescending(index => context.Scores[index].Score).ThenBy(state.Occupancy.ServicesOn)
            .Select(index => (NodeName?)state.Nodes[index].Name).FirstOrDefault();
    }

    private static bool CanMove(PlacementState state, ServiceRecord record, int index)
    {
        NodeName node = state.Nodes[index].Name;
        NodeName? planned = state.FutureNodeOf(record);
        return state.IsManaged(record) && (planned == record.Owner || planned == node)
            && state.Configuration.FindService(record.Name) is { } definition
            && FailoverDomainScore.Allows(state.Configuration, definition, node)
            && NodeFilters.WithoutConstraints.Objection(new(state, record, definition, index)) is null
            && !state.Constraints.Of(record.Name).Any(constraint => constraint.Colocate == Colocation.Never
                && state.Find(constraint.Other) is { } other && state.FutureNodeOf(other) == node);
    }
}
