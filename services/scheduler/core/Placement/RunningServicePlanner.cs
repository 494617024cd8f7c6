using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>Decides whether a running service stays on its owner.</summary>
internal static class RunningServicePlanner
{
    /// <summary>It runs on a live node: it moves only when a node came that suits it better, and stops only when a rule says so.</summary>
    public static ServicePlan Running(Case @case)
    {
        ServiceRecord record = @case.Record;
        if (record is { State: ServiceState.Started, Journey: { Intent: Intent.Migrate, Target: { } wanted } })
        {
            return @case.CanTake(wanted)
                ? @case.PutOn(wanted, PlacementAction.Migrate, $"an operator asked for it: migrating from {record.Owner} to {wanted}")
                : @case.With(PlacementAction.Stay, record.Owner, $"{wanted} cannot take it: {ObjectionOf(@case, wanted)}") with { Result = ResultCode.Fail };
        }

        if (record is not { State: ServiceState.Started, Journey: null, Owner: { } owner })
        {
            return @case.LeaveBusy($"an operation is in progress on {record.Owner}");
        }

        ServicePlan plan = NodeRequirements.Plan(@case, owner) ?? PrimaryPlanner.Plan(@case, owner)
            ?? @case.Board.Layout?.PlanRunning(@case, owner) ?? Evacuation.Plan(@case, owner) ?? Stays(@case, owner);
        plan = plan.Action == PlacementAction.LeaveAlone && Evacuation.ChangeOf(@case, owner) is { } change
            ? ChangedServicePlanner.Changed(@case, change) with { Newcomers = plan.Newcomers, PlacedBy = plan.PlacedBy }
            : plan with { IsJudged = true, NoReplica = Promotion.WhyNoReplica(@case, owner) };
        return MovePacing.WithDeferral(@case, plan);
    }

    private static string ObjectionOf(Case @case, NodeName node) =>
        @case.Scores.FirstOrDefault(score => score.Node == node) is { Objection: { } objection } ? objection : "its failover domain does not allow it";

    private static ServicePlan Stays(Case @case, NodeName owner)
    {
        ServiceRecord record = @case.Record;

        if (@case.Arrangements.TryGet(record.Name, out NodeName? arranged) && arranged is { } place && place != owner)
        {
            string reason = $"moving from {owner} to {place} to satisfy placement constraints";
            if (@case.CanTake(place))
            {
                return @case.Moved(place, reason);
            }

            if (@case.IsBarredByBondsAlone(place) && @case.Board.WaitsInACircle(record.Name, place, @case.Arrangements))
            {
                return @case.PutOn(place, PlacementAction.Relocate, reason);
            }
        }

        bool isDrained = @case.Membership.IsDrained(owner);
        if (!isDrained && @case.ScoreOf(owner) > Score.Illegal)
        {
            @case = OptionalMoves.Narrow(@case, owner);
            if (Concern.MissingDependency(@case.Board, record) is null
                && (Rankings.Plan(@case, owner) ?? Preferences.Plan(@case, owner)) is { } preferred)
            {
                return preferred;
            }

            @case = Preferences.WithoutWorseNodes(@case, owner);
        }

        bool nodesChanged = @case.Cause is PlacementEvent.NodeChanged or PlacementEvent.QuorumFormed
            || @case.HasNewRules || !@case.Newcomers.IsEmpty;
        if (!nodesChanged && !isDrained)
        {
            return StopForDependency(@case) ?? @case.LeaveAlone($"it runs on {owner}");
        }

        Score present = @case.ScoreOf(owner);
        bool awaitsPreferred = Preferences.AwaitsBetterNode(@case, owner);
        if (present > Score.Illegal && !@case.HasBetterNewcomer(present) && !awaitsPreferred)
        {
            return @case.Settled($"it runs on {owner}, and no newly available node is preferred");
        }

        if (isDrained && DrainOrder.ReasonToWait(@case.Board, record, owner) is { } wait)
        {
            return @case.LeaveBusy($"{owner} {@case.Membership.WhyDrained(owner)}; {wait}");
        }

        if (isDrained)
        {
            return @case.Choose(above: Score.Illegal) is { } refuge
                ? @case.Moved(refuge, $"{owner} {@case.Membership.WhyDrained(owner)}; moving to {refuge} ({Planner.Text(@case.ScoreOf(refuge))})")
                : @case.AwaitRoom(@case.LeaveBusy) is { } waiting ? waiting
                : @case.Stopped($"{owner} {@case.Membership.WhyDrained(owner)}, and no other node can take it: {@case.WhyNobody().Reason}");
        }

        if (present > Score.Illegal && FailbackDelay.WithoutUnstableNodes(@case, present) is { } stable)
        {
            return FailbackDelay.Target(stable, present) is { } ready ? MovedToBetter(stable, owner, ready)
                : StopForDependency(@case) ?? stable.LeaveBusy($"it runs on {owner}, and its failback is delayed: {stable.Objections()}");
        }

        return @case.Choose(above: present) is { } better ? MovedToBetter(@case, owner, better)
            : present == Score.Illegal ? @case.Stopped("restricted domain unavailable: no node that may run it is online")
            : awaitsPreferred || NodeRequirements.AwaitsBetterNode(@case, present)
                ? StopForDependency(@case) ?? @case.LeaveBusy($"it runs on {owner} until a better node is ready: {@case.Objections()}")
            : @case.Settled($"it runs on {owner}; the better nodes cannot take it: {@case.Objections()}");
    }

    private static ServicePlan MovedToBetter(Case @case, NodeName owner, NodeName better) => @case.Moved(
        better,
        $"relocating to better node {better} ({Planner.Text(@case.ScoreOf(better))}, {owner} is {Planner.Text(@case.ScoreOf(owner))})",
        mustLeave: @case.ScoreOf(owner) == Score.Illegal);

    /// <summary>An edit may have added the service that is missing. That one gets its start before the next sweep asks again.</summary>
    private static ServicePlan? StopForDependency(Case @case) =>
        @case.Cause is not PlacementEvent.ConfigurationChanged && Concern.MissingDependency(@case.Board, @case.Record) is { } missing
            ? @case.Stopped(missing)
            : null;
}
