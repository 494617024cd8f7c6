using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Scheduler.Core;

/// <summary>Repeats a stop that failed, so that the recovery, relocation or stop continues after a passing fault.</summary>
/// <remarks>
/// The service is held like any other with an unverified stop (rule S11), until a repetition succeeds. A failed service stays failed
/// during the repetitions, so that monitoring does not see it recover and fail again with each of them.
/// </remarks>
internal static class StopRetry
{
    /// <summary>Bounds how long a service stays down after the fault has passed.</summary>
    private static readonly TimeSpan PauseMax = TimeSpan.FromMinutes(1);

    /// <summary>True between two repetitions.</summary>
    public static bool IsScheduled(ServiceRecord service) =>
        service is { State: ServiceState.Failed or ServiceState.Disabled, Hold.Interrupted: not null, Journey: null };

    /// <summary>True during a repetition that no command waits for.</summary>
    public static bool IsUnderWay(ServiceRecord service) =>
        service is { Owner: null, Hold.Interrupted: not null, Pending.Action: NodeAction.Stop, Journey.RequestIds.IsEmpty: true };

    /// <summary>The hold that a failed stop leaves. Call it before the owner is released and the workflow ends.</summary>
    /// <remarks>An operator who disables a held service takes over, and ends the repetitions unless that stop timed out.</remarks>
    public static Hold HoldAfter(Draft draft, OperationEnded report)
    {
        Hold hold = new(report.Node, report.Incarnation);
        bool isTakenOver = draft.Next is { Owner: null, Journey: { Intent: Intent.Disable, RequestIds.IsEmpty: false } };
        if ((isTakenOver && !report.IsVerificationTimedOut) || draft.Next.Journey is not { } workflow)
        {
            return hold;
        }

        int attempts = (draft.Next.Hold?.Unproven ?? 0) + 1;
        TimeSpan pause = draft.Situation.Timeouts.BackOff(attempts);
        return hold with
        {
            Interrupted = workflow with { RequestIds = [], IsOperators = workflow.IsOperators || !workflow.RequestIds.IsEmpty },
            Unproven = attempts,
            ProbeAt = draft.Situation.Now + (pause < PauseMax ? pause : PauseMax),
        };
    }

    /// <summary>What to append to the reason of a failed stop.</summary>
    public static string Outlook(Hold hold) =>
        hold.Interrupted is null ? "" : "; the stop is repeated, and the operation continues when it succeeds";

    /// <summary>Orders the stop again, and takes up the workflow that it interrupted.</summary>
    public static Decision Repeat(Draft draft, Hold hold)
    {
        if (draft.Situation.Membership.IsMaintenance)
        {
            return draft.Done("the stop is not repeated during maintenance");
        }

        bool isFailed = draft.Next.State == ServiceState.Failed;
        string reason = $"the stop on {hold.Node} was not verified; repeating it (attempt {hold.Unproven + 1})";
        draft.Next = draft.Next with { Journey = isFailed ? hold.Interrupted : new Journey(Intent.Disable) };
        draft.Become(isFailed ? ServiceState.Failed : ServiceState.Stopping, reason);
        draft.Order(NodeAction.Stop, hold.Node, hold.Incarnation, reason);
        return draft.Done(reason);
    }
}
