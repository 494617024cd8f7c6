using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core.Placement;
using static Quorate.Scheduler.Core.Workflows.ReasonText;

namespace Quorate.Scheduler.Core.Workflows;

/// <summary>
/// From <c>Started</c> or <c>Starting</c> to <c>Stopping</c>. After a verified stop, the intent chooses the exit: <c>Stopped</c>,
/// <c>Disabled</c>, <c>Recovering</c> or a start on the same node. <see cref="FailedStopWorkflow"/> has the other exits.
/// </summary>
internal static class StopWorkflow
{
    public static Decision OnStop(Draft draft, ServiceEvent.CommandReceived command)
    {
        SearchBeforeStart.Cancel(draft);
        ServiceRecord service = draft.Next;
        bool keeps = command.Kind == CommandKind.StopHold || service is { State: ServiceState.Stopped, AwaitsOperator: true };
        switch (service.State)
        {
            case ServiceState.Started or ServiceState.Starting:
                CommandRules.Supersede(draft, command);
                draft.Next = draft.Next with { Journey = new(Intent.Stop) { RequestIds = [command.RequestId], KeepsStopped = keeps } };
                draft.BeginStop(ServiceState.Stopping, StopReason(draft, command));
                return draft.Done(draft.Next.Reason);
            case ServiceState.Stopping or ServiceState.Recoverable:
                return TurnStop(draft, command, Intent.Stop);
            case ServiceState.Stopped or ServiceState.Recovering:
            case ServiceState.Uninitialized when keeps:
                CommandRules.Supersede(draft, command);
                draft.Next = draft.Next with { AwaitsTransition = !keeps, AwaitsOperator = keeps, RetryAt = null };
                draft.Become(ServiceState.Stopped, keeps
                    ? "stopped by an operator until it is enabled" : "stopped by an operator until the next node transition");
                AnswerAtRest(draft, command, "the service is not running");
                return draft.Done(draft.Next.Reason);
            case ServiceState.Disabled or ServiceState.Uninitialized:
                return service.Journey is null ? StoppedAlready(draft, command) : DisableWorkflow.DisableAtRest(draft, command);
            case ServiceState.Failed:
                return CommandRules.Refuse(draft, command, ResultCode.Fail,
                    $"the service has failed ({service.Reason}); disable it to clear the failure");
            case ServiceState.Migrating:
                return CommandRules.Refuse(draft, command, ResultCode.Again, "the service is migrating");
            default:
                draft.Raise(CatalogueMessage.StopInvalidState, service.Name.Value, (int)service.State);
                return CommandRules.Refuse(draft, command, ResultCode.Fail, $"the service cannot be stopped in state {service.State}");
        }
    }

    private static Decision StoppedAlready(Draft draft, ServiceEvent.CommandReceived command)
    {
        string reason = $"the service is already {Text(draft.Next.State)}";
        AnswerAtRest(draft, command, reason);
        return draft.Done(reason);
    }

    /// <summary>rgmanager's stop, which does not hold, succeeds for any service without an owner.</summary>
    private static void AnswerAtRest(Draft draft, ServiceEvent.CommandReceived command, string reason)
    {
        NodeName? unverified = draft.Next.Hold?.Node ?? draft.Next.Receiver?.Node ?? draft.Next.UnverifiedTarget;
        bool mayRun = unverified is not null && command.Kind == CommandKind.StopHold;
        draft.Answer(command.RequestId, mayRun ? ResultCode.Warning : ResultCode.Success,
            [mayRun ? $"its stop on {unverified} is not verified; disable it to repeat the stop" : reason]);
    }

    /// <summary>A stop is in progress, so only its intent changes.</summary>
    public static Decision TurnStop(Draft draft, ServiceEvent.CommandReceived command, Intent intent)
    {
        ImmutableArray<string> joined = [];
        if (draft.Next.Journey is { Intent: Intent.Stop or Intent.Disable } journey)
        {
            joined = journey.RequestIds;
            intent = journey.Intent == Intent.Disable ? Intent.Disable : intent;
        }
        else
        {
            CommandRules.Supersede(draft, command);
        }

        if (joined.Length >= Journey.RequestsMax)
        {
            return CommandRules.RefuseFull(draft, command);
        }

        draft.Next = draft.Next with { DisabledFor = null };
        bool keeps = command.Kind == CommandKind.StopHold || draft.Next.Journey is { KeepsStopped: true };
        draft.Next = draft.Next with { Journey = new(intent) { RequestIds = joined.Add(command.RequestId), KeepsStopped = keeps } };
        draft.Become(ServiceState.Stopping, StopReason(draft, command));
        return draft.Done(draft.Next.Reason);
    }

    public static string StopReason(Draft draft, ServiceEvent.CommandReceived command)
    {
        NodeName? fenced = draft.Next.Pending is { AwaitsFencing: true } pending ? pending.Node
            : NodeLossWorkflow.IsOwnerLost(draft) ? draft.Next.Owner : null;
        string reason = $"an operator asked for it ({Text(command.Kind)})";
        return fenced is { } node ? $"{reason}; waiting for {node} to be fenced" : reason;
    }

    public static Decision ApplyStop(Draft draft, ServicePlan plan)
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

    public static void OnStopProven(Draft draft, OperationEnded report)
    {
        if (draft.Next.Hold is { } hold && hold.Node == report.Node && hold.Incarnation == report.Incarnation)
        {
            draft.Next = draft.Next with { Hold = null };
            SearchBeforeStart.TakePrecaution(draft);
        }

        Journey? journey = draft.Next.Journey;
        bool isLocal = journey is { Intent: Intent.Restart or Intent.Recover } && journey.Target == report.Node
            && !journey.HasTried(report.Node);
        // Under a newer configuration, another service may still hold a resource. The planner then decides when to start.
        bool mayStart = !ReconfigurationWorkflow.IsBehind(draft)
            && draft.Situation is { Membership: { IsQuorate: true, IsLocked: false }, Definition: not null }
            && draft.Situation.Membership.IsAvailable(report.Node) && draft.Situation.OwnerStanding == OwnerStanding.Online
            && !draft.Next.IsFrozen && draft.Situation.Definition is { Hosts.IsEmpty: true, Where: null };
        if (isLocal && mayStart && Flapping.Delay(draft) is null)
        {
            StartWorkflow.StartAgainHere(draft, report);
            return;
        }

        if (ReconfigurationWorkflow.IsBehind(draft))
        {
            draft.SeekSweep();
        }

        draft.ReleaseOwner();
        if (draft.Next.Receiver is { } receiver)
        {
            if (receiver.Node == report.Node && receiver.Incarnation == report.Incarnation)
            {
                draft.Next = draft.Next with { Receiver = null };
            }
            else
            {
                MigrationWorkflow.StopAtReceiver(draft, receiver, $"stopped on {report.Node}");
                return;
            }
        }

        AfterStop(draft, report.Node, $"stopped on {report.Node}");
    }

    /// <summary>No node runs the service any more. The intent decides the next state.</summary>
    public static void AfterStop(Draft draft, NodeName node, string reason)
    {
        Journey? journey = draft.Next.Journey;
        draft.Next = draft.Next with { Pending = null };
        switch (journey)
        {
            case null:
                draft.Become(ServiceState.Stopped, reason);
                return;
            case { Intent: Intent.Disable }:
                draft.Become(ServiceState.Disabled, $"{reason}; disabled");
                draft.EndJourney(ResultCode.Success, draft.Next.Reason);
                return;
            case { Intent: Intent.Stop }:
                bool isOperators = journey.IsOperators || !journey.RequestIds.IsEmpty;
                draft.Next = draft.Next with
                {
                    AwaitsTransition = isOperators && !journey.KeepsStopped, AwaitsOperator = journey.KeepsStopped,
                };
                draft.Become(ServiceState.Stopped, journey.KeepsStopped ? $"{reason}; it stays stopped until it is enabled" : reason);
                draft.EndJourney(ResultCode.Success, reason);
                return;
        }

        if (Flapping.Delay(draft) is { } delay)
        {
            draft.Next = draft.Next with { RetryAt = draft.Situation.Now + delay };
            draft.Become(ServiceState.Recovering, string.Join("; ", [.. journey.Reasons, Flapping.Reason(draft.Next)]));
            return;
        }

        bool afterFailedStart = journey.StartsFailed > 0;
        if (journey.StartsFailed == 1 && journey.Intent is Intent.Start or Intent.Restart or Intent.Recover)
        {
            draft.Raise(CatalogueMessage.RelocatingFailedService, draft.Next.Name.Value);
        }

        bool recovers = afterFailedStart || journey.Intent == Intent.Recover;
        draft.Become(recovers ? ServiceState.Recovering : ServiceState.Stopped, $"{reason}; looking for a node");
        draft.SeekPlacement();
    }
}
