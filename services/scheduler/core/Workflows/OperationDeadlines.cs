using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using static Quorate.Scheduler.Core.Workflows.ReasonText;

namespace Quorate.Scheduler.Core.Workflows;

/// <summary>Repeats an operation that has no result. A deadline never replaces an owner (rule S8).</summary>
internal static class OperationDeadlines
{
    /// <summary>
    /// The attempt, after about a minute, at which commands that wait for fencing get a response. A node that is still online then is asked
    /// to stop the service again.
    /// </summary>
    private const int AttemptAnswered = 6;

    public static Decision OnDeadline(Draft draft)
    {
        NodeLossWorkflow.Settle(draft);
        if (draft.IsChanged)
        {
            return draft.Done(draft.Next.Reason);
        }

        if (draft.Next.Pending is not { } pending || !draft.Situation.Timeouts.IsDue(pending, draft.Situation.Now))
        {
            return draft.Done("no deadline is due");
        }

        if (pending.Search is { } search)
        {
            return SearchBeforeStart.OnDeadline(draft, pending, search);
        }

        if (pending.AwaitedDependents is not null)
        {
            return DeferredStop.Expire(draft, pending);
        }

        int attempt = pending.Attempt + 1;
        // If the node may no longer be fenced, the repeated stop fails again and leads to a hold.
        draft.SetAttempt(pending with { AwaitsFencing = false }, attempt);
        if (attempt >= AttemptAnswered && FindLost(draft, pending) is { } lost)
        {
            NodeLossWorkflow.AnswerBeforeFencing(draft, lost);
        }

        if (pending.AwaitsFencing && FailedStopWorkflow.MayFence(draft, pending.Node, pending.IsFencingRequested))
        {
            if (attempt >= AttemptAnswered && draft.Situation.Membership.Of(pending.Node, pending.Incarnation) == OwnerStanding.Online)
            {
                return FailedStopWorkflow.StopAgain(draft, pending);
            }

            draft.Fence($"{draft.Next.Name}: could not verify the stop on {pending.Node}");
            return draft.Done(draft.Next.Reason);
        }

        string reason = $"{pending.Node} has not reported a result yet; retrying (attempt {attempt})";
        if (draft.Next.Pending is { AwaitsDelivery: true } start
            && draft.Situation.Now - draft.Next.Since >= draft.Situation.Timeouts.Start)
        {
            draft.Next = draft.Next with { Pending = start with { AwaitsDelivery = false } };
            draft.Raise(CatalogueMessage.RelocateRequestNotSent, IdOf(draft, pending.Node));
        }

        draft.Send(reason);
        return draft.Done(reason);
    }

    /// <summary>
    /// True if the operation or its result was lost. A recent operation may still be in transit, and a refused one waits for its deadline.
    /// </summary>
    public static bool IsMissed(Draft draft, ServiceEvent.InventoryReported report)
    {
        if (draft.Next.Pending is not { Attempt: > 0, AwaitsFencing: false, Search: null } pending
            || pending.Node != report.Node || pending.Incarnation != report.Incarnation)
        {
            return false;
        }

        OperationTimeouts timeouts = draft.Situation.Timeouts;
        DateTimeOffset sent = pending.Deadline - timeouts.After(pending.Action, pending.Attempt);
        bool isAtWork = report.Entry is { IsBusy: true } entry && entry.Epoch == draft.Next.PendingEpoch;
        return !isAtWork && (draft.Situation.Now - sent >= timeouts.RetransmitFirst || timeouts.IsDue(pending, draft.Situation.Now));
    }

    /// <summary>A repeated operation is harmless (rule S8), so it need not wait for the deadline.</summary>
    public static Decision AskAgainAtOnce(Draft draft, NodeName node)
    {
        PendingOperation pending = draft.Next.Pending!; // checked by IsMissed
        int attempt = pending.Attempt + 1;
        draft.SetAttempt(pending, attempt);
        string reason = $"{node} is not running the operation; retrying (attempt {attempt})";
        draft.Send(reason);
        return draft.Done(reason);
    }

    /// <summary>The node for whose fence the operation waits; null for none.</summary>
    private static NodeName? FindLost(Draft draft, PendingOperation pending) =>
        draft.Situation.Membership.Of(pending.Node, pending.Incarnation) == OwnerStanding.Lost ? pending.Node
        : draft.Next.Successor is { } successor
            && draft.Situation.Membership.Of(successor.Node, successor.Incarnation) == OwnerStanding.Lost ? successor.Node
        : null;
}
