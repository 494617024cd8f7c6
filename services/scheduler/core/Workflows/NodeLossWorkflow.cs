using Quorate.Contracts;
using Quorate.Scheduler.Core.Successors;

namespace Quorate.Scheduler.Core.Workflows;

/// <summary>
/// While its owner is lost, a service keeps its state. When the incarnation ends, the service becomes <c>Stopped</c> and is placed again,
/// unless a stop or a migration was in progress.
/// </summary>
internal static class NodeLossWorkflow
{
    /// <summary>
    /// Releases the holds and the owner of incarnations that have ended. Every decision calls this first, so event order does not matter.
    /// </summary>
    public static void Settle(Draft draft)
    {
        MigrationRetry.Expire(draft);
        SuccessorWorkflow.Settle(draft);
        ServiceRecord service = draft.Next;
        if (service.Hold is { } hold && HasEnded(draft, hold.Node, hold.Incarnation))
        {
            draft.Next = draft.Next with { Hold = null };
            if (service.IsRetryingStop)
            {
                draft.Next = draft.Next with { Journey = hold.Interrupted };
                StopWorkflow.AfterStop(draft, hold.Node, $"{hold.Node} was fenced or restarted, which confirms the stop");
                service = draft.Next;
            }
        }

        if (service.Receiver is { } receiver && HasEnded(draft, receiver.Node, receiver.Incarnation))
        {
            MigrationWorkflow.OnReceiverEnded(draft, receiver.Node);
            service = draft.Next;
        }

        if (service is { Owner: { } owner, OwnerIncarnation: { } incarnation, Successor: null } && HasEnded(draft, owner, incarnation))
        {
            ReleaseEndedOwner(draft, owner);
        }
        else if (service is { Owner: null, Pending: { } pending } && HasEnded(draft, pending.Node, pending.Incarnation))
        {
            draft.Next = draft.Next with { Pending = null };
            if (service.State == ServiceState.Stopping)
            {
                StopWorkflow.AfterStop(draft, pending.Node, $"{pending.Node} left, restarted or was fenced, which confirms the stop");
            }
        }
    }

    public static Draft Settled(Draft draft)
    {
        Settle(draft);
        return draft;
    }

    private static bool HasEnded(Draft draft, NodeName node, Incarnation incarnation) =>
        draft.Situation.Membership.Of(node, incarnation, draft.Next.Generation) == OwnerStanding.Ended;

    public static void ReleaseEndedOwner(Draft draft, NodeName owner)
    {
        string reason = $"its owner {owner} left, restarted or was fenced";
        Journey? journey = draft.Next.Journey;
        draft.ReleaseOwner();
        if (draft.Next.Receiver is { } receiver)
        {
            MigrationWorkflow.AfterSourceEnded(draft, owner, receiver, reason);
            return;
        }

        if (journey is { Intent: Intent.Disable or Intent.Stop })
        {
            StopWorkflow.AfterStop(draft, owner, reason);
            return;
        }

        draft.Next = draft.Next with
        {
            RetryAt = null,
            StartFailures = draft.Next.State is ServiceState.Started or ServiceState.Migrating ? 0 : draft.Next.StartFailures,
            // An automatic workflow begins again; an operator's command continues to its response.
            Journey = journey is null or { RequestIds.IsEmpty: true } ? null : Without(journey, owner),
        };
        if (draft.Next.IsFrozen)
        {
            draft.Become(ServiceState.Stopped, $"{reason}; the service is frozen: once it is unfrozen, the best node starts it");
            return;
        }

        draft.Become(ServiceState.Stopped, reason);
        draft.SeekPlacement();
    }

    public static Journey Without(Journey journey, NodeName gone) =>
        journey with { Target = journey.Target == gone ? null : journey.Target, Origin = journey.Origin == gone ? null : journey.Origin };

    public static Decision OnOwnerEnded(Draft draft, ServiceEvent.OwnerEnded ended)
    {
        Settle(draft);
        return draft.Done(draft.IsChanged
            ? draft.Next.Reason
            : $"{ended.Node} ({ended.Incarnation}) is not confirmed down, or does not affect this service");
    }

    public static bool IsOwnerLost(Draft draft) =>
        draft.Next is { Owner: { } owner, OwnerIncarnation: { } incarnation }
        && draft.Situation.Membership.Of(owner, incarnation) == OwnerStanding.Lost;

    /// <summary>Fencing may need an operator, so waiting commands get a response that says what follows it.</summary>
    public static void AnswerBeforeFencing(Draft draft, NodeName node) => draft.AnswerWaiting(
        ResultCode.FencePending,
        $"{node} is lost and not fenced yet (if it is powered off, run: quorate fence ack {node}); after fencing, {Afterwards(draft)}");

    public static string Afterwards(Draft draft) => draft.Next.Journey switch
    {
        { Intent: Intent.Disable } or { Intent: Intent.Stop, KeepsStopped: true } => "it stays stopped",
        // A stop lasts until the next node transition, and fencing is one.
        { Intent: Intent.Stop } => "it starts on another node; disable it if it must not",
        _ => "it is recovered, and you can repeat the command",
    };
}
