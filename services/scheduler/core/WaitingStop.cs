using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Scheduler.Core;

/// <summary>A stop whose verification is still polling, which can take minutes.</summary>
internal static class WaitingStop
{
    /// <summary>Shows the node's reason as the service's, and repeats a confirmation that the node may have missed.</summary>
    public static void Note(Draft draft, ServiceEvent.InventoryReported report)
    {
        if (draft.Next.Pending is not { Action: NodeAction.Stop, AwaitsFencing: false } stop || stop.Incarnation != report.Incarnation
            || report.Entry is not { StopWaitReason: { } reason } entry || entry.Epoch != draft.Next.PendingEpoch)
        {
            return;
        }

        string shown = $"waiting for the stop on {stop.Node}: {reason}";
        if (!stop.IsWaiting || draft.Next.Reason != shown)
        {
            draft.Next = draft.Next with { Pending = stop with { IsWaiting = true }, Reason = shown };
        }

        if (stop.TrustsScripts)
        {
            draft.Send(shown);
        }
    }

    /// <summary>Passes <c>--confirm-stopped</c> to a waiting stop. False if no stop is waiting on that node.</summary>
    /// <remarks>The node remains the owner until it responds, because the script's parent resources are still active.</remarks>
    public static bool TryConfirm(Draft draft, NodeName? node)
    {
        if (draft.Next is not { State: ServiceState.Stopping or ServiceState.Recoverable, Pending: { } stop }
            || stop is not { IsWaiting: true, AwaitsFencing: false } || stop.Node != node)
        {
            return false;
        }

        draft.Next = draft.Next with { Pending = stop with { TrustsScripts = true } };
        draft.Send("an operator confirmed the stop");
        return true;
    }
}
