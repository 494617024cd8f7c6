using Quorate.Contracts;
using Quorate.Scheduler.Core.Placement.Clones;
using Quorate.Scheduler.Core.Placement.Constraints;
using Quorate.Scheduler.Core.Placement.Reasons;
using Quorate.Scheduler.Core.Placement.Rules;
using Quorate.Scheduler.Core.Placement.State;
using Quorate.Scheduler.Core.Workflows;

namespace Quorate.Scheduler.Core.Placement.Planners;

/// <summary>Decides whether a running service stays on its owner.</summary>
internal static class RunningServicePlanner
{
    /// <summary>The owner is online. The service moves if a better node has become available, or if a rule requires it.</summary>
    public static ServicePlan Plan(ServiceContext context)
    {
        ServiceRecord record = context.Record;
        if (record is { State: ServiceState.Started, Journey: { Intent: Intent.Migrate, Target: { } wanted } })
        {
            string objection = context.ObjectionTo(wanted) ?? "its failover domain does not allow it";
            return context.CanTake(wanted)
                ? context.PlaceOn(wanted, PlacementAction.Migrate, $"an operator asked for it: migrating from {record.Owner} to {wanted}")
                : context.Plan(PlacementAction.Stay, record.Owner, $"{wanted} cannot take it: {objection}")
                    with { Result = ResultCode.Fail };
        }

        if (record is not { State: ServiceState.Started, Journey: null, Owner: { } owner })
        {
            return context.Postpone($"an operation is in progress on {record.Owner}");
        }

        ServicePlan plan = NodeRequirements.Plan(context, owner) ?? PrimaryPlanner.Plan(context, owner)
            ?? context.State.Correction?.PlanRunning(context, owner) ?? Evacuation.Plan(context, owner) ?? Stays(context, owner);
        plan = plan.Action == PlacementAction.LeaveAlone && Evacuation.ChangeOf(context, owner) is { } change
            ? ChangedServicePlanner.Plan(context, change) with { Newcomers = plan.Newcomers, PlacedBy = plan.PlacedBy }
            : plan with { IsJudged = true, NoReplica = Promotion.WhyNoReplica(context, owner) };
        return MovePacing.WithDeferral(context, plan);
    }

    private static ServicePlan Stays(ServiceContext context, NodeName owner)
    {
        if (context.Groups.NodeOf(context.Record.Name) is { } node && node != owner && WithGroup(context, owner, node) is { } move)
        {
            return move;
        }

        if (context.Membership.IsDrained(owner))
        {
            return OffDrainedNode(context, owner);
        }

        if (context.ScoreOf(owner) > Score.Illegal)
        {
            context = OptionalMoves.Narrow(context, owner);
            if (DependencyRules.ReasonToStop(context.State, context.Record) is null
                && (Rankings.Plan(context, owner) ?? Preferences.Plan(context, owner)) is { } preferred)
            {
                return preferred;
            }

            context = Preferences.WithoutWorseNodes(context, owner);
        }

        if (context is { Cause: not (PlacementEvent.NodeChanged or PlacementEvent.QuorumFormed), HasNewRules: false, Newcomers: [] })
        {
            return StopForDependency(context) ?? context.LeaveAlone($"it runs on {owner}");
        }

        Score present = context.ScoreOf(owner);
        bool awaitsPreferred = Preferences.AwaitsBetterNode(context, owner);
        if (present > Score.Illegal && !context.HasBetterNewcomer(present) && !awaitsPreferred)
        {
            return context.KeepOnOwner($"it runs on {owner}, and no newly available node is preferred");
        }

        if (present > Score.Illegal && FailbackDelay.WithoutUnstableNodes(context, present) is { } stable)
        {
            return FailbackDelay.Target(stable, present) is { } ready ? MovedToBetter(stable, owner, ready)
                : StopForDependency(context)
                    ?? stable.Postpone($"it runs on {owner}, and its failback is delayed: {stable.Scores.Objections()}");
        }

        return context.BestNode(above: present) is { } better ? MovedToBetter(context, owner, better)
            : present == Score.Illegal ? context.Stop("restricted domain unavailable: no node that may run it is online")
            : awaitsPreferred || NodeRequirements.AwaitsBetterNode(context, present)
                ? StopForDependency(context)
                    ?? context.Postpone($"it runs on {owner} until a better node is ready: {context.Scores.Objections()}")
            : context.KeepOnOwner($"it runs on {owner}; the better nodes cannot take it: {context.Scores.Objections()}");
    }

    /// <summary>Null while the service waits for others of its group to move.</summary>
    private static ServicePlan? WithGroup(ServiceContext context, NodeName owner, NodeName node)
    {
        string reason = $"moving from {owner} to {node} to satisfy placement constraints";
        return context.CanTake(node) ? context.MoveTo(node, reason)
            : context.FitsWithoutConstraints(context.State.IndexOf(node))
                && context.State.Constraints.IsDeadlocked(context.Record.Name, node, context.Groups)
                ? context.PlaceOn(node, PlacementAction.Relocate, reason)
            : null;
    }

    private static ServicePlan OffDrainedNode(ServiceContext context, NodeName owner)
    {
        string drained = $"{owner} {context.Membership.WhyDrained(owner)}";
        return DrainOrder.ReasonToWait(context.State, context.Record, owner) is { } wait ? context.Postpone($"{drained}; {wait}")
            : context.BestNode() is { } node
                ? context.MoveTo(node, $"{drained}; moving to {node} ({ReasonText.Text(context.ScoreOf(node))})")
            : context.AwaitRoom(context.Postpone)
                ?? context.Stop($"{drained}, and no other node can take it: {NoNodeReason.Of(context).Reason}");
    }

    private static ServicePlan MovedToBetter(ServiceContext context, NodeName owner, NodeName better) => context.MoveTo(
        better,
        $"relocating to better node {better} ({ReasonText.Text(context.ScoreOf(better))}, "
            + $"{owner} is {ReasonText.Text(context.ScoreOf(owner))})",
        mustLeave: context.ScoreOf(owner) == Score.Illegal);

    /// <summary>An edit may have added the service that is missing. That one gets its start before the next sweep asks again.</summary>
    private static ServicePlan? StopForDependency(ServiceContext context) =>
        context.Cause is not PlacementEvent.ConfigurationChanged
        && DependencyRules.ReasonToStop(context.State, context.Record) is { } missing
            ? context.Stop(missing)
            : null;
}
