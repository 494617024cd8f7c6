using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;

namespace Quorate.Scheduler.Core.Workflows;

/// <summary>From any state but <c>Migrating</c> to <c>Disabled</c>, through <c>Stopping</c> if a node may run the service.</summary>
internal static class DisableWorkflow
{
    public static Decision OnDisable(Draft draft, ServiceEvent.CommandReceived command)
    {
        SearchBeforeStart.Cancel(draft);
        ServiceRecord service = draft.Next;
        switch (service.State)
        {
            case ServiceState.Started or ServiceState.Starting:
                CommandRules.Supersede(draft, command);
                draft.Next = draft.Next with { Journey = new(Intent.Disable) { RequestIds = [command.RequestId] } };
                draft.BeginStop(ServiceState.Stopping, StopWorkflow.StopReason(draft, command));
                return draft.Done(draft.Next.Reason);
            case ServiceState.Stopping or ServiceState.Recoverable:
                return StopWorkflow.TurnStop(draft, command, Intent.Disable);
            case ServiceState.Migrating:
                return CommandRules.Refuse(draft, command, ResultCode.Again, "the service is migrating");
            case ServiceState.Failed or ServiceState.Disabled or ServiceState.Stopped or ServiceState.Recovering
                or ServiceState.Uninitialized:
                return DisableAtRest(draft, command);
            default:
                draft.Raise(CatalogueMessage.StopInvalidState, service.Name.Value, (int)service.State);
                return CommandRules.Refuse(draft, command, ResultCode.Fail, $"the service cannot be stopped in state {service.State}");
        }
    }

    /// <summary>Disables a service without an owner. If a node holds it, the stop is repeated there first (rule S11).</summary>
    public static Decision DisableAtRest(Draft draft, ServiceEvent.CommandReceived command)
    {
        CommandRules.Supersede(draft, command);
        draft.Next = draft.Next with { WasEvaluated = true, AwaitsTransition = false, RetryAt = null, DisabledFor = null };
        if (UnverifiedMigration.ReattachTarget(draft) is { } unavailable && draft.Next.Hold is null)
        {
            draft.Become(ServiceState.Disabled, $"disabled by an operator; {UnverifiedMigration.Reason(draft, unavailable)}");
            draft.Answer(command.RequestId, ResultCode.Warning, [draft.Next.Reason]);
            return draft.Done(draft.Next.Reason);
        }

        if (draft.Next is { Hold: null, Receiver: { } receiver })
        {
            return DisableAtReceiver(draft, command, receiver);
        }

        if (draft.Next.Hold is not { } hold)
        {
            draft.Become(ServiceState.Disabled, "disabled by an operator");
            draft.Answer(command.RequestId, ResultCode.Success, ["disabled"]);
            return draft.Done(draft.Next.Reason);
        }

        if (!draft.Situation.Membership.IsOnline(hold.Node))
        {
            // The result of a repeated stop must not change the state. The hold stays, and the stop is repeated later.
            draft.Next = draft.Next with { Pending = null };
            draft.Become(ServiceState.Disabled, $"disabled by an operator; some resources may still be allocated on {hold.Node}");
            draft.Answer(command.RequestId, ResultCode.Warning,
                [$"{hold.Node} is not online: the stop cannot be verified, so the service can start only there"]);
            return draft.Done(draft.Next.Reason);
        }

        string reason = $"disabled by an operator; stopping it again on {hold.Node}";
        draft.Next = draft.Next with { Journey = new(Intent.Disable) { RequestIds = [command.RequestId] } };
        draft.Become(ServiceState.Stopping, reason);
        draft.Order(NodeAction.Stop, hold.Node, hold.Incarnation, reason);
        return draft.Done(reason);
    }

    /// <summary>An aborted migration may have reached its target. That node verifies the stop, or the operator gets a warning.</summary>
    private static Decision DisableAtReceiver(Draft draft, ServiceEvent.CommandReceived command, Hold receiver)
    {
        if (draft.Situation.Membership.OnlineIncarnation(receiver.Node) != receiver.Incarnation)
        {
            draft.Become(ServiceState.Disabled, $"disabled by an operator; it may have migrated to {receiver.Node}");
            draft.Answer(command.RequestId, ResultCode.Warning,
                [$"{receiver.Node} is not online: the service may run there until the node is fenced; if the node is powered off, run: "
                + $"quorate fence ack {receiver.Node}"]);
            return draft.Done(draft.Next.Reason);
        }

        draft.Next = draft.Next with { Journey = new(Intent.Disable) { RequestIds = [command.RequestId] } };
        MigrationWorkflow.StopAtReceiver(draft, receiver, "disabled by an operator");
        return draft.Done(draft.Next.Reason);
    }

    /// <summary>
    /// Removes a hold on an operator's confirmation (rule S11). The command names the node, so a late duplicate cannot release another.
    /// </summary>
    public static Decision OnConfirmStopped(Draft draft, ServiceEvent.CommandReceived command)
    {
        ServiceRecord service = draft.Next;
        if (service is { Hold: null, Receiver: { } receiver })
        {
            return CommandRules.Refuse(draft, command, ResultCode.Invalid,
                $"it may have migrated to {receiver.Node}; disable it to stop it there or, if the node is powered off, run: "
                + $"quorate fence ack {receiver.Node}");
        }

        if (UnverifiedMigration.TryConfirm(draft, command) || SearchBeforeStart.TryConfirm(draft, command))
        {
            return draft.Done(draft.Next.Reason);
        }

        if (service is { Hold: null, Owner: null, UnverifiedTarget: { } target })
        {
            return CommandRules.Refuse(draft, command, ResultCode.Invalid, UnverifiedMigration.Reason(draft, target));
        }

        if (WaitingStop.TryConfirm(draft, command.Node))
        {
            return StopWorkflow.TurnStop(draft, command, Intent.Disable);
        }

        if (service is { Hold: null, Pending: { Action: NodeAction.Stop } stop })
        {
            return CommandRules.Refuse(draft, command, ResultCode.Again,
                $"the stop on {stop.Node} is not verified yet and will be retried; stop any remaining resources there");
        }

        if (service.Hold is not { } hold)
        {
            draft.Answer(command.RequestId, ResultCode.Success, ["the service has no unverified stop to confirm"]);
            return draft.Done("no unverified stop to confirm");
        }

        if (command.Node != hold.Node)
        {
            return CommandRules.Refuse(draft, command, ResultCode.Invalid,
                $"it may still run on {hold.Node}; check that node and name it in the confirmation");
        }

        bool isRepeating = StopRetry.IsUnderWay(service);
        if ((!service.IsIdle && !isRepeating) || service.Owner is not null)
        {
            return CommandRules.Refuse(draft, command, ResultCode.Again,
                $"an operation is in progress on {service.Pending?.Node ?? hold.Node}; try again later");
        }

        draft.Next = service with { Hold = null, Pending = null, Journey = isRepeating ? null : service.Journey };
        StopConfirmation.Record(draft, hold);
        ServiceState next = service.State == ServiceState.Failed || isRepeating ? ServiceState.Disabled : service.State;
        draft.Become(next, $"an operator confirmed the stop on {hold.Node}; the service may start on any node");
        draft.Answer(command.RequestId, ResultCode.Success, [draft.Next.Reason]);
        return draft.Done(draft.Next.Reason);
    }
}
