using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Scheduler.Core;

/// <summary>Continues a recovery, relocation or stop whose stop verification timed out.</summary>
/// <remarks>
/// The service is failed and held like any other with an unverified stop (rule S11), and its node is probed with a back-off. When a
/// probe finds it stopped, the stop runs again, because only a stop updates the guard's journal. The hold ends when that stop succeeds.
/// </remarks>
internal static class StopRetry
{
    /// <summary>The hold that a failed stop leaves. Call it before the workflow ends.</summary>
    public static Hold HoldAfter(Draft draft, OperationEnded report)
    {
        Hold hold = new(report.Node, report.Incarnation);
        if (!report.IsVerificationTimedOut || draft.Next.Journey is not { } workflow)
        {
            return hold;
        }

        int attempts = (draft.Next.Hold?.Unproven ?? 0) + 1;
        return hold with
        {
            Interrupted = workflow with { RequestIds = [], IsOperators = workflow.IsOperators || !workflow.RequestIds.IsEmpty },
            Unproven = attempts,
            ProbeAt = draft.Situation.Now + draft.Situation.Timeouts.BackOff(attempts),
        };
    }

    /// <summary>Repeats the stop after a probe found the service stopped. False when no workflow is waiting for that.</summary>
    public static bool TryResume(Draft draft)
    {
        if (draft.Next is not { IsRetryingStop: true, Hold: { } hold })
        {
            return false;
        }

        // Otherwise the hold stays, and a later probe resumes the workflow.
        if (!draft.Next.IsFrozen && !draft.Situation.Membership.IsMaintenance)
        {
            string reason = $"a retried check found the service stopped on {hold.Node}; completing the stop";
            draft.Next = draft.Next with { Journey = hold.Interrupted };
            draft.Become(ServiceState.Stopping, reason);
            draft.Order(NodeAction.Stop, hold.Node, hold.Incarnation, reason);
        }

        return true;
    }
}
