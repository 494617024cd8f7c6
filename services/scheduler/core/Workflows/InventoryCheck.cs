using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core.Health;
using Quorate.Scheduler.Core.Successors;

namespace Quorate.Scheduler.Core.Workflows;

/// <summary>
/// Compares a node's inventory with the record. A missing service is recovered, and a copy without an owner's record is stopped.
/// </summary>
internal static class InventoryCheck
{
    public static Decision OnInventory(Draft draft, ServiceEvent.InventoryReported report)
    {
        // Without quorum, the nodes stop their services and the records stay unchanged (#69). That is not a failure.
        if (!draft.Situation.Membership.IsQuorate)
        {
            return draft.Done("the cluster is not quorate; inventory ignored");
        }

        SuccessorWorkflow.NoteInventory(draft, report);
        NodeLossWorkflow.Settle(draft);
        ServiceRecord service = draft.Next;
        if (service.Successor is { } successor && (successor.Incarnation, successor.Epoch) == (report.Incarnation, report.Entry?.Epoch))
        {
            return draft.Done($"{report.Node} has taken the service over; waiting for the end of its owner to be stored");
        }

        if (draft.Situation.Membership.Of(report.Node, report.Incarnation, service.Generation) != OwnerStanding.Online)
        {
            return draft.Done($"{report.Node} ({report.Incarnation}) is not a member; inventory ignored");
        }

        NoteProgress(draft, report);
        ServiceFacts.Note(draft, report.Incarnation, report.Entry?.Epoch ?? 0, report.Entry?.Facts);
        WaitingStop.Note(draft, report);
        FreezeWorkflow.Reconcile(draft, report);
        FailedResources.Note(draft, report, isCurrent: CountsAsAbsent(service, report));
        if (StopConfirmation.TryResend(draft, report))
        {
            return draft.Done($"{report.Node} has not recorded the operator's confirmation; sending it again");
        }

        if (OperationDeadlines.IsMissed(draft, report))
        {
            return OperationDeadlines.AskAgainAtOnce(draft, report.Node);
        }

        if (service is { State: not ServiceState.Migrating, Receiver: { } receiver } && receiver.Node == report.Node
            && receiver.Incarnation == report.Incarnation)
        {
            return MigrationWorkflow.SettleReceiver(draft, report);
        }

        bool runs = report.Entry is { IsRunning: true };
        bool isBusy = report.Entry is { IsBusy: true };
        if (runs && !isBusy && IsRecordedElsewhere(service, report))
        {
            return StopSecondCopy(draft, report);
        }

        if (isBusy || service.IsFrozen || !service.IsIdle)
        {
            return draft.Done("an operation is in progress or the service is frozen; inventory ignored");
        }

        if (service.Owner == report.Node && service.OwnerIncarnation == report.Incarnation)
        {
            if (ConvalescenceWorkflow.IsPartialNews(service, report.Entry))
            {
                return ConvalescenceWorkflow.TakePartial(draft, report.Entry!); // checked by IsPartialNews
            }

            // The planner stops a removed service anyway, and a renamed one runs under its new name.
            return runs || draft.Situation.Definition is null
                || service.State != ServiceState.Started || !CountsAsAbsent(service, report) || draft.Situation.Membership.IsMaintenance
                ? draft.Done("as expected")
                : LostWithoutNotice(draft, report.Node);
        }

        if (service.Hold is { } hold && hold.Node == report.Node && hold.Incarnation == report.Incarnation)
        {
            bool mustWait = hold.ProbeAt is { } probeAt && !OperationTimeouts.IsRetryDue(probeAt, draft.Situation.Now);
            bool repeatsStop = StopRetry.IsScheduled(service);
            return (runs && !repeatsStop) || service.Pending is not null || mustWait ? draft.Done("the stop is still unverified")
                : repeatsStop ? StopRetry.Repeat(draft, hold)
                : FailedStopWorkflow.ProbeHold(draft, hold);
        }

        return runs && service is { Owner: null, Hold: null } && report.Entry?.Epoch >= service.Epoch
            ? StopStray(draft, report)
            : draft.Done("no change for this service");
    }

    /// <summary>Records that a start has reached its node, or that a flapping service has become stable.</summary>
    private static void NoteProgress(Draft draft, ServiceEvent.InventoryReported report)
    {
        if (draft.Next.Pending is { AwaitsDelivery: true } start && start.Node == report.Node && report.Entry?.Epoch == draft.Next.Epoch)
        {
            draft.Next = draft.Next with { Pending = start with { AwaitsDelivery = false } };
        }

        if (Flapping.IsStable(draft))
        {
            Flapping.Reset(draft);
        }
    }

    /// <summary>True if another incarnation owns or holds the service (rule S8).</summary>
    private static bool IsRecordedElsewhere(ServiceRecord service, ServiceEvent.InventoryReported report) => service switch
    {
        { Receiver: { } receiver } when receiver.Node == report.Node && receiver.Incarnation == report.Incarnation => false,
        { Owner: { } owner } => owner != report.Node || service.OwnerIncarnation != report.Incarnation,
        { Hold: { } hold } => hold.Node != report.Node || hold.Incarnation != report.Incarnation,
        _ => false,
    };

    /// <summary>
    /// Also stops the copy of a frozen or busy service. This needs no deadline, because the node's next inventory lists the copy again.
    /// </summary>
    private static Decision StopSecondCopy(Draft draft, ServiceEvent.InventoryReported report)
    {
        string recorded = (draft.Next.Owner ?? draft.Next.Hold?.Node)?.Value ?? "";
        string reason = $"{report.Node} runs it although {recorded} is the recorded owner; stopping it on {report.Node}";
        draft.StopBeside(report.Node, report.Incarnation, report.Entry?.Epoch ?? 0, reason);
        return draft.Done(reason);
    }

    /// <summary>
    /// True if the inventory is newer than the start. Both numbers are the node's own, so no two clocks are compared (rule S2).
    /// </summary>
    private static bool CountsAsAbsent(ServiceRecord service, ServiceEvent.InventoryReported report) =>
        report.Entry is { } entry ? entry.Epoch == service.Epoch : report.Sequence > service.StartEndedAt;

    private static Decision LostWithoutNotice(Draft draft, NodeName node)
    {
        RecoveryWorkflow.Recover(draft, $"{node} reports that the service is not running");
        return draft.Done(draft.Next.Reason);
    }

    /// <summary>A node runs a service that has no owner. No other node starts it until that stop is verified.</summary>
    private static Decision StopStray(Draft draft, ServiceEvent.InventoryReported report)
    {
        string reason = $"{report.Node} runs it although no owner is recorded; stopping it there";
        Intent intent = draft.Next.State is ServiceState.Disabled or ServiceState.Failed ? Intent.Disable : Intent.Stop;
        draft.Next = draft.Next with
        {
            Epoch = Math.Max(draft.Next.Epoch, report.Entry?.Epoch ?? 0),
            Hold = new(report.Node, report.Incarnation),
            WasEvaluated = true,
            Journey = draft.Next.Journey ?? new Journey(intent),
        };
        draft.Become(ServiceState.Stopping, reason);
        draft.Order(NodeAction.Stop, report.Node, report.Incarnation, reason);
        return draft.Done(reason);
    }
}
