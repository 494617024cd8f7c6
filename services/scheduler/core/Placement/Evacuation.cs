using Quorate.Contracts;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>Plans for a service that runs on an unhealthy node. Unlike a drain, this never stops a service that cannot move.</summary>
internal static class Evacuation
{
    /// <summary>Null if neither the owner's health nor a failed migration decides the plan.</summary>
    public static ServicePlan? Plan(Case @case, NodeName owner)
    {
        if (MigrationRetry.Plan(@case, owner) is { } retry)
        {
            return retry;
        }

        MembershipView membership = @case.Membership;
        if (membership.WhyUnhealthy(owner) is not { } why || membership.IsDrained(owner) || !Allows(@case.Board, @case.Definition, owner))
        {
            return null;
        }

        if (Concern.MissingDependency(@case.Board, @case.Record) is { } missing)
        {
            return @case.Stopped(missing);
        }

        // A service that failed to start elsewhere and came back has no new candidates. Another attempt would only interrupt it again.
        if (!membership.IsEvacuating(owner) || (membership.CanStartOn(owner) && @case.Newcomers.IsEmpty))
        {
            return @case.LeaveBusy($"it keeps running on {owner}, which {why}");
        }

        return (@case.Choose(Score.Illegal, isLastResort: false) ?? ChooseForGroup(@case, owner)) is { } target
            ? @case.Moved(target, $"{owner} {why}; moving to {target}", mustLeave: false)
            : @case.LeaveBusy($"{owner} {why}; it keeps running there because no healthy node can take it");
    }

    /// <summary>Leaves a service alone for now. On an evacuating node, its candidates are remembered for later.</summary>
    public static ServicePlan Defer(Case @case, string reason) =>
        @case.Record.Owner is { } owner && @case.Membership.IsEvacuating(owner) ? @case.LeaveBusy(reason) : @case.LeaveAlone(reason);

    /// <summary>The reconfiguration to apply now. It waits while the owner could not restart the resources that it stops.</summary>
    public static ServiceChange? ChangeOf(Case @case, NodeName owner) =>
        @case.Membership.ProblemsOf(owner).Any(problem => problem.BlocksStarts) ? null : @case.Change;

    /// <summary>Colocated services bar each other from every other node. One moves first if a node can take them all.</summary>
    private static NodeName? ChooseForGroup(Case @case, NodeName owner)
    {
        Board board = @case.Board;
        List<ServiceRecord> group = [@case.Record];
        for (int index = 0; index < group.Count; index++)
        {
            group.AddRange(board.BondsOf(group[index].Name).Where(bond => bond.Colocate == Colocation.Always)
                .Select(bond => board.Find(bond.Other)).OfType<ServiceRecord>()
                .Where(other => other.Owner == owner).Except(group).ToList());
        }

        return Enumerable.Range(0, group.Count > 1 ? board.Nodes.Length : 0)
            .Where(index => @case.Membership.IsAvailable(board.Nodes[index].Name) && group.All(member => CanMove(board, member, index)))
            .Where(index => board.Room?.Unfit(
                group.Select(member => (board.Situation.Configuration.ServicesByName[member.Name], member)), board.Nodes[index].Name)
                is null or [])
            .OrderByDescending(index => @case.Scores[index].Score).ThenBy(board.ServicesOn)
            .Select(index => (NodeName?)board.Nodes[index].Name).FirstOrDefault();
    }

    private static bool CanMove(Board board, ServiceRecord record, int index)
    {
        NodeName node = board.Nodes[index].Name;
        NodeName? planned = board.WillBe(record);
        return !record.IsFrozen && !board.IsParked(record.Name) && (planned == record.Owner || planned == node)
            && board.Situation.Configuration.FindService(record.Name) is { } definition && Allows(board, definition, node)
            && NodeFilters.WithoutConstraints.Objection(new(board, record, definition, index)) is null
            && !board.BondsOf(record.Name)
                .Any(bond => bond.Colocate == Colocation.Never && board.Find(bond.Other) is { } other && board.WillBe(other) == node);
    }

    private static bool Allows(Board board, ServiceDefinition definition, NodeName node) =>
        FailoverDomainScore.Allows(FailoverDomainScore.DomainOf(definition, board.Situation.Configuration), node);
}
