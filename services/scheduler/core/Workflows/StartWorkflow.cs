using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core.Placement;
using Quorate.Scheduler.Core.Standbys;
using static Quorate.Scheduler.Core.Workflows.ReasonText;

namespace Quorate.Scheduler.Core.Workflows;

/// <summary>
/// From <c>Stopped</c>, <c>Disabled</c>, <c>Uninitialized</c> or <c>Recovering</c> to <c>Starting</c>. The exits are <c>Started</c>,
/// <c>Recoverable</c> after a failed start, and <c>Stopped</c> if no node is left. A node that may still run the service stops it first.
/// </summary>
internal static class StartWorkflow
{
    public static Decision OnEnable(Draft draft, ServiceEvent.CommandReceived command)
    {
        ServiceRecord service = draft.Next;
        switch (service.State)
        {
            case ServiceState.Started or ServiceState.Starting:
                return NodeLossWorkflow.IsOwnerLost(draft)
                    ? CommandRules.Refuse(draft, command, ResultCode.FencePending, $"its owner {service.Owner} is lost and not fenced yet")
                    : CommandRules.Refuse(draft, command, ResultCode.AlreadyRunning,
                        $"the service is {Text(service.State)} on {service.Owner}");
            case ServiceState.Stopping or ServiceState.Recoverable:
                return CommandRules.Refuse(draft, command, ResultCode.Deadlock, "the service is stopping; try again later");
            case ServiceState.Failed:
                draft.Raise(CatalogueMessage.StartRefusedServiceFailed, service.Name.Value);
                return CommandRules.Refuse(draft, command, ResultCode.Abort,
                    $"the service has failed ({service.Reason}); disable it first");
            case ServiceState.Migrating:
                return CommandRules.Refuse(draft, command, ResultCode.AlreadyRunning, "the service is migrating");
            case ServiceState.Stopped or ServiceState.Disabled or ServiceState.Uninitialized or ServiceState.Recovering:
                return Seek(draft, command, Intent.Start);
            default:
                draft.Raise(CatalogueMessage.StartInvalidState, service.Name.Value, (int)service.State);
                return CommandRules.Refuse(draft, command, ResultCode.Fail, $"the service cannot be started from state {service.State}");
        }
    }

    /// <summary>Asks the planner for a node, unless the command cannot succeed.</summary>
    public static Decision Seek(Draft draft, ServiceEvent.CommandReceived command, Intent intent)
    {
        if (draft.Next.Journey is { Intent: not (Intent.Start or Intent.Recover) } other)
        {
            return CommandRules.Refuse(draft, command, ResultCode.Deadlock, $"another operation is in progress ({Text(other.Intent)})");
        }

        if (RelocationWorkflow.RefusalOfTarget(draft, command.Node) is var (code, reason))
        {
            return CommandRules.Refuse(draft, command, code, reason);
        }

        Journey journey = draft.Next.Journey ?? new Journey(intent);
        if (journey.RequestIds.Length >= Journey.RequestsMax)
        {
            return CommandRules.RefuseFull(draft, command);
        }

        // WasEvaluated stays as it is, so that autostart="0" still applies if the command is refused.
        draft.Next = draft.Next with
        {
            Journey = journey with { Target = command.Node ?? journey.Target, RequestIds = journey.RequestIds.Add(command.RequestId) },
            FailedOn = null,
        };
        draft.SeekPlacement();
        return draft.Done($"an operator asked for it ({Text(command.Kind)}); looking for a node");
    }

    public static Decision ApplyStart(Draft draft, ServicePlan plan)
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

        draft.Next = draft.Next with { Journey = WithObjection(service.Journey ?? new Journey(Intent.Start), plan) };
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

    /// <summary>Tells a waiting command why the node that it named is not tried.</summary>
    private static Journey WithObjection(Journey journey, ServicePlan plan) =>
        journey is { Intent: Intent.Start or Intent.Relocate, Target: { } wanted, RequestIds.IsEmpty: false, Tried.IsEmpty: true }
        && wanted != plan.Node && plan.Scores.FirstOrDefault(score => score.Node == wanted).Objection is { } objection
            ? journey with { Reasons = journey.Reasons.Add($"{wanted} cannot take it: {objection}") }
            : journey;

    /// <summary>
    /// An aborted migration may have reached its target, which must stop the service. A record has one hold, so a held node stops first.
    /// </summary>
    private static Decision ProveStoppedFirst(Draft draft, Hold receiver)
    {
        if (draft.Next.Hold is { } hold)
        {
            return StopWhereHeld(draft, hold, $"it may have migrated to {receiver.Node}; stopping it there and on {hold.Node} first");
        }

        draft.Next = draft.Next with { Journey = draft.Next.Journey ?? new Journey(Intent.Start) };
        MigrationWorkflow.StopAtReceiver(draft, receiver, "a start is pending");
        return draft.Done(draft.Next.Reason);
    }

    /// <summary>The start continues after this stop is verified.</summary>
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
            { Hold: { } hold } when hold.Node != node || membership.OnlineIncarnation(node) != hold.Incarnation =>
                $"it may still run on {hold.Node}",
            { Journey.Intent: Intent.Stop or Intent.Disable } => "a stop is pending",
            _ => null,
        };
    }

    /// <summary>Starts on the node that has just verified its stop, without consulting the failover domain.</summary>
    public static void StartAgainHere(Draft draft, OperationEnded report)
    {
        bool recovers = draft.Next.Journey?.Intent == Intent.Recover;
        draft.Next = draft.Next with { Pending = null, LastOwner = report.Node };
        draft.Become(recovers ? ServiceState.Recovering : ServiceState.Stopped, $"stopped on {report.Node}");
        string reason = recovers ? $"restarting on {report.Node} after a failure" : $"restarting on {report.Node}";
        draft.BeginStart(report.Node, report.Incarnation, reason, search: SearchBeforeStart.Prepare(draft, isChanged: false));
    }

    public static void OnStarted(Draft draft, OperationEnded report)
    {
        bool isBack = draft.Next.Journey is { Intent: Intent.Relocate } journey && journey.Origin == report.Node;
        string how = draft.Next.Pending is { Adopts: true } ? "adopted" : "started";
        draft.Next = draft.Next with { Pending = null, StartFailures = 0, RetryAt = null, StartEndedAt = report.EndedAt };
        draft.Next = draft.Next with
        {
            OwedSearch = null, RanWithout = null, FailedOn = NodeFailures.Without(draft.Next, report.Node),
            FailsOn = FailedVerifications.Without(draft.Next, report.Node),
        };
        ProvenNodes.Note(draft, report);
        draft.At = report.TakenOverAt;
        draft.Become(ServiceState.Started, isBack ? $"could not move; {how} on {report.Node} again" : $"{how} on {report.Node}");
        PartialServices.Note(draft, report);
        draft.EndJourney(isBack ? ResultCode.Relocated : ResultCode.Success, draft.Next.Reason);
        if (!draft.Next.Newcomers.IsEmpty || ReconfigurationWorkflow.IsBehind(draft) || draft.Situation.Membership.IsDrained(report.Node))
        {
            draft.SeekPlacement();
        }
    }

    /// <summary>A failed start may have left resources running. Their stop is verified before another node is tried.</summary>
    public static void OnStartFailed(Draft draft, OperationEnded report)
    {
        string what = report.Outcome == OperationOutcome.Refused ? "refused to start it" : "could not start it";
        string reason = $"{report.Node} {what}{Culprit(report)}";
        draft.Raise(CatalogueMessage.StartFailed, draft.Next.Name.Value, report.ExitCode ?? 1);
        NodeFailures.Note(draft);
        Journey journey = draft.Next.Journey ?? new Journey(Intent.Start);
        draft.Next = draft.Next with
        {
            Journey = journey with
            {
                Tried = journey.HasTried(report.Node) ? journey.Tried : journey.Tried.Add(report.Node),
                StartsFailed = journey.StartsFailed + 1,
                Reasons = journey.Reasons.Add(reason),
            },
        };
        draft.BeginStop(ServiceState.Recoverable, reason);
    }

    /// <summary>
    /// A refused enable changes nothing. A service that has lost its node stays stopped, and is retried with a back-off (rule S13).
    /// </summary>
    public static Decision ApplyGiveUp(Draft draft, ServicePlan plan)
    {
        ServiceRecord service = draft.Next;
        if (!service.AwaitsPlacement)
        {
            return draft.Done("the plan is outdated: the service is not awaiting placement");
        }

        bool wasOnTheWay = service.State is ServiceState.Recovering || service.Journey is { Origin: not null } or { StartsFailed: > 0 };
        if (wasOnTheWay)
        {
            // Nothing has failed. It waits for other services, and later plans keep its reason current.
            bool isCrowdedOut = plan is { HasNoNode: true, Result: ResultCode.Fail or ResultCode.Exclusive }
                && service is { Hold: null, Journey.Tried.IsEmpty: true };
            bool waits = (plan.Result == ResultCode.Depend || isCrowdedOut) && service.Journey is { StartsFailed: 0 };
            int failures = service.StartFailures + (waits ? 0 : 1);
            draft.Next = service with
            {
                StartFailures = failures, RetryAt = waits ? null : draft.Situation.Now + draft.Situation.Timeouts.BackOff(failures),
            };
            draft.Become(
                ServiceState.Stopped,
                service.Journey is { StartsFailed: > 0, Reasons: [.., var cause] } ? $"{cause}; no node can take it" : plan.Reason);
        }
        else if (draft.Situation.Definition?.InClone is { IsRole: false } && plan.Result is ResultCode.Domain or ResultCode.Depend)
        {
            // An instance stays enabled, so that it starts when its node can take it.
            draft.Next = service with { WasEvaluated = true, AwaitsOperator = false, AwaitsTransition = false };
            draft.Become(ServiceState.Stopped, plan.Reason);
        }

        if (service.FailedOn is not null)
        {
            // The primary that it follows may move for it.
            draft.SeekSweep();
        }

        draft.EndJourney(plan.Result, plan.Reason);
        return draft.Done(plan.Reason);
    }

    public static Decision ApplyMarkDisabled(Draft draft, ServicePlan plan)
    {
        if (draft.Next is not { Owner: null, Pending: null, Journey: null } || draft.Next is { WasEvaluated: true, IsRemoved: false })
        {
            return draft.Done("the plan is outdated: the service was evaluated already");
        }

        // A service that returns to the configuration may have been started by hand meanwhile.
        OwedSearch? owed = draft.Next.OwedSearch ?? (draft.Next.IsRemoved ? new() : null);
        draft.Next = draft.Next with { WasEvaluated = true, IsRemoved = false, OwedSearch = owed, Facts = ServiceFacts.Kept(draft.Next) };
        draft.Become(ServiceState.Disabled, plan.Reason);
        return draft.Done(plan.Reason);
    }
}
