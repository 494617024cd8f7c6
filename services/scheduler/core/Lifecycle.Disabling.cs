using Quorate.Contracts;
using Quorate.Contracts.Catalogue;

namespace Quorate.Scheduler.Core;

/// <remarks>Source: rgmanager.md 3.4 and 3.5; scenarios 35 and 36, with rule S11: what was not proven to have stopped stays held.</remarks>
public static partial class Lifecycle
{
    private static Decision OnDisable(Draft draft, ServiceEvent.CommandReceived command)
    {
        ServiceRecord service = draft.Next;
        switch (service.State)
        {
            case ServiceState.Started or ServiceState.Starting:
                Supersede(draft, command);
                draft.Next = draft.Next with { Journey = new(Intent.Disable) { RequestIds = [command.RequestId] } };
                draft.BeginStop(ServiceState.Stopping, StopReason(draft, command));
                return draft.Done(draft.Next.Reason);
            case ServiceState.Stopping or ServiceState.Recoverable:
                return TurnStop(draft, command, Intent.Disable);
            case ServiceState.Migrating:
                return Refuse(draft, command, ResultCode.Again, "the service is migrating");
            case ServiceState.Failed or ServiceState.Disabled or ServiceState.Stopped or ServiceState.Recovering or ServiceState.Uninitialized:
                return DisableAtRest(draft, command);
            default:
                draft.Raise(CatalogueMessage.StopInvalidState, service.Name.Value, (int)service.State);
                return Refuse(draft, command, ResultCode.Fail, $"the service cannot be stopped in state {service.State}");
        }
    }

    /// <summary>Disables what nobody owns. Where a hold remains, the stop runs again first (scenario 36, with rule S11).</summary>
    private static Decision DisableAtRest(Draft draft, ServiceEvent.CommandReceived command)
    {
        Supersede(draft, command);
        draft.Next = draft.Next with { WasEvaluated = true, AwaitsTransition = false, RetryAt = null };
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
        draft.Order(Contracts.V1.NodeAction.Stop, hold.Node, hold.Incarnation, reason);
        return draft.Done(reason);
    }

    /// <summary>A migration that was given up may have brought it there: that node proves the stop, or the operator is warned.</summary>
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
        StopAtReceiver(draft, receiver, "disabled by an operator");
        return draft.Done(draft.Next.Reason);
    }

    /// <summary>
    /// An operator's word that what could not be proven is so: the hold goes, and the service may start anywhere. It is about the node that
    /// is named, so that a late copy of it says nothing about another.
    /// </summary>
    /// <remarks>Rule S11: the operator has looked. Nothing else frees a service that may still run somewhere.</remarks>
    private static Decision OnConfirmStopped(Draft draft, ServiceEvent.CommandReceived command)
    {
        ServiceRecord service = draft.Next;
        if (service is { Hold: null, Receiver: { } receiver })
        {
            return Refuse(draft, command, ResultCode.Invalid,
                $"it may have migrated to {receiver.Node}; disable it to stop it there or, if the node is powered off, run: "
                + $"quorate fence ack {receiver.Node}");
        }

        if (UnverifiedMigration.TryConfirm(draft, command) || SearchBeforeStart.TryConfirm(draft, command))
        {
            return draft.Done(draft.Next.Reason);
        }

        if (service is { Hold: null, Owner: null, UnverifiedTarget: { } target })
        {
            return Refuse(draft, command, ResultCode.Invalid, UnverifiedMigration.Reason(draft, target));
        }

        if (WaitingStop.TryConfirm(draft, command.Node))
        {
            return TurnStop(draft, command, Intent.Disable);
        }

        if (service is { Hold: null, Pending: { Action: Contracts.V1.NodeAction.Stop } stop })
        {
            return Refuse(draft, command, ResultCode.Again,
                $"the stop on {stop.Node} is not verified yet and will be retried; stop any remaining resources there");
        }

        if (service.Hold is not { } hold)
        {
            draft.Answer(command.RequestId, ResultCode.Success, ["the service has no unverified stop to confirm"]);
            return draft.Done("no unverified stop to confirm");
        }

        if (command.Node != hold.Node)
        {
            return Refuse(draft, command, ResultCode.Invalid,
                $"it may still run on {hold.Node}; check that node and name it in the confirmation");
        }

        bool isRepeating = StopRetry.IsUnderWay(service);
        if ((!service.IsIdle && !isRepeating) || service.Owner is not null)
        {
            return Refuse(draft, command, ResultCode.Again,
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
