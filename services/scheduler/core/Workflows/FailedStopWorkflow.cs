using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using static Quorate.Scheduler.Core.Workflows.ReasonText;

namespace Quorate.Scheduler.Core.Workflows;

/// <summary>
/// A stop that was not verified. The service stays <c>Stopping</c> or <c>Recoverable</c> while the stop is repeated or the node is fenced.
/// Otherwise it becomes <c>Failed</c> or <c>Disabled</c>, with a hold on the node (rule S11).
/// </summary>
internal static class FailedStopWorkflow
{
    public static bool MayFence(Draft draft, NodeName node, bool isRequested) =>
        !draft.Situation.Membership.IsMaintenance && (isRequested || draft.Situation.Definition?.OnStopFailure == StopFailurePolicy.Fence)
        && draft.Situation.Configuration.FindNode(node) is { HasFenceDevice: true };

    /// <summary>
    /// The service keeps its owner, hold and waiting commands until the incarnation ends. #12 is not raised, because no operator is needed.
    /// </summary>
    public static void FenceForStop(Draft draft, OperationEnded report)
    {
        string reason = $"could not verify the stop on {report.Node}{Culprit(report)}; "
            + $"fencing was requested (see quorate fence log {report.Node})";
        draft.Become(draft.Next.State, reason);
        // The attempts begin again, so that fencing has a minute before the stop is repeated.
        draft.Next = draft.Next with { Pending = draft.Next.Pending! with { Attempt = 1, IsFencingRequested = report.RequestsFencing } };
        draft.Fence($"{draft.Next.Name}: could not verify the stop on {report.Node}{Culprit(report)}");
    }

    /// <summary>
    /// Fencing of an online node can fail for good (#1122), so the stop is repeated. A new failure has a new epoch, and so a new fence
    /// request. The service keeps its owner, because it may still run there.
    /// </summary>
    public static Decision StopAgain(Draft draft, PendingOperation failed)
    {
        NodeName node = failed.Node;
        string reason =
            $"could not verify the stop on {node}, and {node} is not fenced yet (see quorate fence log {node}); retrying the stop";
        if (draft.Next.Journey is { Intent: Intent.Stop, RequestIds.IsEmpty: false } journey)
        {
            draft.Next = draft.Next with { Journey = journey with { IsOperators = true } };
        }

        draft.AnswerWaiting(ResultCode.FencePending, $"{reason}; once it is fenced, {NodeLossWorkflow.Afterwards(draft)}");
        draft.Become(draft.Next.State, reason);
        draft.Order(NodeAction.Stop, node, failed.Incarnation, reason);
        return draft.Done(reason);
    }

    /// <summary>Raises #12, and after a failed start also #13, or #2 or #3 with #4.</summary>
    public static void OnStopFailed(Draft draft, OperationEnded report)
    {
        ServiceRecord service = draft.Next;
        Journey? journey = service.Journey;
        bool wasHeld = service.Owner is null;
        bool afterFailedStart = journey is { StartsFailed: > 0 } && journey.Tried[^1] == report.Node;
        string reason = $"could not verify the stop on {report.Node}{Culprit(report)}";
        Hold hold = StopRetry.HoldAfter(draft, report);
        reason += StopRetry.Outlook(hold);
        draft.ReleaseOwner();
        draft.Next = draft.Next with { Hold = hold, Restarts = 0 };
        if (!StopRetry.IsUnderWay(service))
        {
            draft.Raise(CatalogueMessage.StopFailed, service.Name.Value);
        }
        else if (service.State == ServiceState.Failed)
        {
            draft.Next = draft.Next with { Journey = null, Reason = reason };
            return;
        }

        if (wasHeld && journey?.Intent == Intent.Disable)
        {
            draft.Become(ServiceState.Disabled, $"disabled, but some resources may still be allocated: {reason}");
            draft.EndJourney(ResultCode.Warning, draft.Next.Reason);
            return;
        }

        draft.Become(ServiceState.Failed, reason);
        if (!afterFailedStart)
        {
            draft.EndJourney(journey?.Intent == Intent.Relocate ? ResultCode.Abort : ResultCode.Fail, reason);
            return;
        }

        if (journey is { Intent: Intent.Relocate or Intent.Failback } or { Intent: Intent.Recover, Target: null } or { StartsFailed: > 1 })
        {
            ReportFailure(draft, report.Node);
            draft.EndJourney(ResultCode.Fail, reason);
            return;
        }

        draft.Raise(CatalogueMessage.CleanupAfterStartFailed, service.Name.Value);
        draft.EndJourney(ResultCode.Abort, reason);
    }

    private static void ReportFailure(Draft draft, NodeName lastOwner)
    {
        if (draft.Situation.Configuration.FindNode(lastOwner) is not null)
        {
            draft.Raise(CatalogueMessage.ServiceFailed, draft.Next.Name.Value, lastOwner.Value);
        }
        else
        {
            draft.Raise(CatalogueMessage.ServiceFailedOwnerUnknown, draft.Next.Name.Value, IdOf(draft, lastOwner));
        }

        draft.Raise(CatalogueMessage.InterventionRequired);
    }

    /// <summary>
    /// A refusal holds for its epoch, so the stop gets the next one. It is sent at the deadline, with a back-off (rule S13).
    /// </summary>
    public static void AskAgainLater(Draft draft, OperationEnded report, string reason)
    {
        int refusals = (draft.Next.Pending?.Refusals ?? 0) + 1;
        DateTimeOffset deadline = draft.DeadlineOf(NodeAction.Stop, refusals);
        draft.Next = draft.Next with
        {
            Epoch = draft.Next.NextEpoch,
            Pending = draft.PendingOn(NodeAction.Stop, report.Node, report.Incarnation, 0, deadline) with { Refusals = refusals },
            Reason = reason,
        };
    }

    public static Decision ProbeHold(Draft draft, Hold hold)
    {
        string reason = $"checking whether the service has stopped on {hold.Node}";
        draft.Order(NodeAction.Probe, hold.Node, hold.Incarnation, reason);
        return draft.Done(reason);
    }

    public static void OnProbed(Draft draft, OperationEnded report)
    {
        draft.Next = draft.Next with { Pending = null };
        bool isProven = report is { Outcome: OperationOutcome.Succeeded, IsRunning: false };
        if (draft.Next.Hold is not { } hold || hold.Node != report.Node || hold.Incarnation != report.Incarnation)
        {
            return;
        }

        // A row of an old release can have such a probe. Only a stop updates the guard's journal, so the hold stays until then.
        if (StopRetry.IsScheduled(draft.Next))
        {
            return;
        }

        if (isProven)
        {
            draft.Next = draft.Next with { Hold = null, Reason = $"{draft.Next.Reason}; a later probe verified the stop on {report.Node}" };
            draft.SeekPlacement();
        }
        else
        {
            int unproven = hold.Unproven + 1;
            DateTimeOffset probeAt = draft.Situation.Now + draft.Situation.Timeouts.BackOff(unproven);
            draft.Next = draft.Next with { Hold = hold with { Unproven = unproven, ProbeAt = probeAt } };
        }
    }
}
