using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core.Placement;

namespace Quorate.Scheduler.Core;

/// <remarks>Rule S12: a plan was made from rows that may have moved since; what no longer fits changes nothing.</remarks>
public static partial class Lifecycle
{
    /// <summary>Turns the planner's word into the next record. A plan that no longer fits the record changes nothing.</summary>
    /// <param name="situation">The record as it is now, re-read under its lock.</param>
    /// <param name="plan">The planner's word on this service.</param>
    /// <exception cref="InvariantViolation">As for <see cref="Decide"/>.</exception>
    public static Decision Apply(ServiceSituation situation, ServicePlan plan) => Guarded(situation, draft =>
    {
        if (plan.Service != situation.Service.Name)
        {
            throw new InvariantViolation($"a plan for {plan.Service} applied to {situation.Service.Name}");
        }

        Settle(draft);
        draft.StopSeeking();
        draft.Plan = plan;
        string? incomplete = IncompleteServices.Describe(situation.Definition);
        if (incomplete != draft.Next.IncompleteReason)
        {
            draft.Next = draft.Next with { IncompleteReason = incomplete };
        }

        Decision decision = plan.Action switch
        {
            _ when plan.Rename is { } step => ServiceRename.Apply(draft, step, plan.Reason),
            PlacementAction.Start or PlacementAction.TakeOver => ApplyStart(draft, plan),
            PlacementAction.Relocate => ApplyRelocate(draft, plan),
            PlacementAction.Migrate => ApplyMigrate(draft, plan),
            PlacementAction.Stay => ApplyStay(draft, plan),
            PlacementAction.AwaitDependents or PlacementAction.ContinueStop => DeferredStop.Apply(draft, plan),
            PlacementAction.Stop => ApplyStop(draft, plan),
            PlacementAction.Condstop or PlacementAction.Condstart => ApplyAdjust(draft, plan),
            PlacementAction.Replace => ApplyReplace(draft, plan),
            PlacementAction.Release => ApplyRelease(draft, plan),
            PlacementAction.MarkRemoved => ApplyMarkRemoved(draft, plan),
            PlacementAction.MarkDisabled => ApplyMarkDisabled(draft, plan),
            PlacementAction.GiveUp => ApplyGiveUp(draft, plan),
            PlacementAction.AwaitFencing => ApplyAwaitFencing(draft, plan),
            _ => ApplyNothing(draft, plan),
        };
        return decision.IsChanged ? decision with { Next = plan.NoteIn(decision.Next) } : decision;
    });

    /// <summary>Where an order is under way, its deadlines tell who waits (<see cref="AttemptAnswered"/>); here none is.</summary>
    private static Decision ApplyAwaitFencing(Draft draft, ServicePlan plan)
    {
        if (draft.Next is { Pending: null } && (draft.Next.Owner ?? draft.Next.Hold?.Node) is { } node)
        {
            AnswerBeforeFencing(draft, node);
        }

        return ApplyNothing(draft, plan);
    }

    /// <summary>Even so an owner may just have been found ended; then the plan's words say why it is not started elsewhere.</summary>
    private static Decision ApplyNothing(Draft draft, ServicePlan plan)
    {
        if (draft.IsChanged || (plan.IsReasonShown && plan.Reason != draft.Next.Reason))
        {
            draft.Become(draft.Next.State, plan.Reason);
        }

        draft.Next = plan.NoteIn(draft.Next);
        return draft.Done(plan.Reason);
    }

    private static Decision ApplyStart(Draft draft, ServicePlan plan)
    {
        ServiceRecord service = draft.Next;
        NodeName node = plan.Node ?? throw new InvariantViolation($"{plan.Service}: a start without a node");
        if (ObjectionToStart(draft, node) is { } objection)
        {
            return draft.Done($"the plan is outdated: {objection}");
        }

        if (UnverifiedMigration.ReattachTarget(draft) is { } unavailable)
        {
            return UnverifiedMigration.PostponeStart(draft, unavailable);
        }

        if (draft.Next.Receiver is { } receiver)
        {
            return ProveStoppedFirst(draft, receiver);
        }

        if (plan.StopsFirst && service.Hold is { } hold)
        {
            return StopWhereHeld(draft, hold, $"it may still run on {hold.Node} with an older configuration; stopping it there first");
        }

        Incarnation incarnation = draft.Situation.Membership.OnlineIncarnation(node)
            ?? throw new InvariantViolation($"{plan.Service}: {node} is not online");
        if (service.Journey is { Intent: Intent.Relocate or Intent.Failback } journey && journey.Origin == node)
        {
            draft.Raise(CatalogueMessage.RestartingLocally, service.Name.Value);
        }

        draft.Next = draft.Next with { Journey = service.Journey ?? new Journey(Intent.Start) };
        if (service is { IsRemoved: true, Hold: not null, Journey: null, Name.Type: "vm" } && !plan.IsChangedSinceLastRun)
        {
            // The guest is still in its node's journal, where a start would be refused and followed by a stop.
            draft.Next = draft.Next with { Owner = node, OwnerIncarnation = incarnation, Hold = null, IsRemoved = false };
            draft.Become(ServiceState.Starting, $"it was left running on {node}; managing it again");
            draft.Order(NodeAction.Condstart, node, incarnation, draft.Next.Reason);
            return draft.Done(draft.Next.Reason);
        }

        draft.BeginStart(node, incarnation, plan.Reason, search: SearchBeforeStart.Prepare(draft, plan.IsChangedSinceLastRun));
        return draft.Done(plan.Reason);
    }

    /// <summary>
    /// A migration that was given up may have brought it to its receiver: that proves it stopped, and the journey goes on from there. Where it
    /// is held as well, that node proves it first: there is room for one hold (rule S11).
    /// </summary>
    private static Decision ProveStoppedFirst(Draft draft, Hold receiver)
    {
        if (draft.Next.Hold is { } hold)
        {
            return StopWhereHeld(draft, hold, $"it may have migrated to {receiver.Node}; stopping it there and on {hold.Node} first");
        }

        draft.Next = draft.Next with { Journey = draft.Next.Journey ?? new Journey(Intent.Start) };
        StopAtReceiver(draft, receiver, "a start is pending");
        return draft.Done(draft.Next.Reason);
    }

    /// <summary>The journey goes on once that is proven.</summary>
    private static Decision StopWhereHeld(Draft draft, Hold hold, string reason)
    {
        draft.Next = draft.Next with { Journey = draft.Next.Journey ?? new Journey(Intent.Start) };
        draft.Become(ServiceState.Stopping, reason);
        draft.Order(NodeAction.Stop, hold.Node, hold.Incarnation, reason);
        return draft.Done(reason);
    }

    private static string? ObjectionToStart(Draft draft, NodeName node)
    {
        MembershipView membership = draft.Situation.Membership;
        ServiceRecord service = draft.Next;
        return service switch
        {
            _ when !membership.IsQuorate => "the cluster is not quorate",
            _ when membership.IsLocked => "the cluster is locked by an operator",
            _ when membership.IsDrained(node) => $"{node} {membership.WhyDrained(node)}",
            _ when membership.Generation < service.Generation => "the membership has changed",
            _ when membership.OnlineIncarnation(node) is null => $"{node} is not online",
            _ when !membership.CanStartOn(node) => $"{node} {membership.WhyUnhealthy(node)}",
            _ when draft.Situation.Definition is null => "the service is no longer configured",
            { IsFrozen: true } => "the service is frozen",
            { Owner: { } owner } => $"the service may still run on {owner}",
            { IsIdle: false } => "an operation is in progress",
            { State: ServiceState.Failed } => "the service has failed",
            { State: ServiceState.Disabled, Journey: null, IsRemoved: false } => "the service is disabled",
            { Hold: { } hold } when hold.Node != node || membership.OnlineIncarnation(node) != hold.Incarnation => $"it may still run on {hold.Node}",
            { Journey.Intent: Intent.Stop or Intent.Disable } => "a stop is pending",
            _ => null,
        };
    }

    private static Decision ApplyRelocate(Draft draft, ServicePlan plan)
    {
        if (draft.Next is not { State: ServiceState.Started, Pending: null, Journey: null, IsFrozen: false } || !draft.Situation.Membership.IsQuorate)
        {
            return draft.Done("the plan is outdated: the service is busy, frozen or not started");
        }

        draft.Next = draft.Next with { Journey = new(Intent.Failback) { Target = plan.Node, Origin = draft.Next.Owner } };
        draft.BeginStop(ServiceState.Stopping, plan.Reason);
        return draft.Done(plan.Reason);
    }

    private static Decision ApplyStop(Draft draft, ServicePlan plan)
    {
        if (draft.Next is not { Owner: not null, State: ServiceState.Started, Pending: null, Journey: null, IsFrozen: false })
        {
            return draft.Done("the plan is outdated: the service is busy, frozen or not started");
        }

        bool isRemoved = draft.Situation.Definition is null;
        draft.Next = draft.Next with { Journey = new(isRemoved ? Intent.Disable : Intent.Stop), IsRemoved = isRemoved };
        draft.BeginStop(ServiceState.Stopping, plan.Reason);
        return draft.Done(plan.Reason);
    }

    private static Decision ApplyMarkDisabled(Draft draft, ServicePlan plan)
    {
        if (draft.Next is not { Owner: null, Pending: null, Journey: null } || draft.Next is { WasEvaluated: true, IsRemoved: false })
        {
            return draft.Done("the plan is outdated: the service was evaluated already");
        }

        // A service that returns to the configuration may have been started by hand meanwhile.
        OwedSearch? owed = draft.Next.OwedSearch ?? (draft.Next.IsRemoved ? new() : null);
        draft.Next = draft.Next with { WasEvaluated = true, IsRemoved = false, OwedSearch = owed };
        draft.Become(ServiceState.Disabled, plan.Reason);
        return draft.Done(plan.Reason);
    }

    /// <summary>
    /// A refused enable changes nothing but its answer. A service that lost its node on the way stays enabled and stopped, and the
    /// sweep tries again, later each time (rule S13).
    /// </summary>
    private static Decision ApplyGiveUp(Draft draft, ServicePlan plan)
    {
        ServiceRecord service = draft.Next;
        if (!service.AwaitsPlacement)
        {
            return draft.Done("the plan is outdated: the service is not awaiting placement");
        }

        bool wasOnTheWay = service.State is ServiceState.Recovering || service.Journey is { Origin: not null } or { StartsFailed: > 0 };
        if (wasOnTheWay)
        {
            // What it needs wakes it when that starts: nothing has failed yet.
            bool waits = plan.Result == ResultCode.Depend && service.Journey is { StartsFailed: 0 };
            int failures = service.StartFailures + (waits ? 0 : 1);
            draft.Next = service with { StartFailures = failures, RetryAt = waits ? null : draft.Situation.Now + draft.Situation.Timeouts.BackOff(failures) };
            draft.Become(
                ServiceState.Stopped,
                service.Journey is { StartsFailed: > 0, Reasons: [.., var cause] } ? $"{cause}; no node can take it" : plan.Reason);
        }

        draft.EndJourney(plan.Result, plan.Reason);
        return draft.Done(plan.Reason);
    }
}
