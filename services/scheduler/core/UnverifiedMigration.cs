using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Scheduler.Core;

/// <summary>Keeps a guest from starting while a migration may have delivered it to a node that has left the cluster.</summary>
/// <remarks>
/// A hypervisor accepts a migration whether or not its node has a lease. A guest can therefore arrive after the target's guard has verified
/// that nothing runs, and the end of the target's incarnation does not show that the guest has stopped.
/// </remarks>
internal static class UnverifiedMigration
{
    /// <summary>The target gets a start or stop only after the transfer, so once it accepts one, its guard covers the guest.</summary>
    public static void Note(Draft draft, OperationEnded report)
    {
        bool hasStayed = report is { Action: NodeAction.Migrate } and ({ Outcome: OperationOutcome.Refused } or { IsRunning: true });
        bool isGuarded = report is { Action: NodeAction.Start or NodeAction.Stop, Outcome: not OperationOutcome.Refused }
            && report.Node == draft.Next.UnverifiedTarget;
        if (hasStayed || isGuarded)
        {
            draft.Next = draft.Next with { UnverifiedTarget = null };
        }
    }

    /// <summary>If the target has rejoined, makes its new incarnation the receiver, which must verify a stop.</summary>
    /// <returns>The target if it is still unavailable, otherwise null.</returns>
    public static NodeName? ReattachTarget(Draft draft)
    {
        if (draft.Next is not { UnverifiedTarget: { } target, Receiver: null })
        {
            return null;
        }

        if (draft.Situation.Membership.OnlineIncarnation(target) is not { } incarnation)
        {
            return target;
        }

        draft.Next = draft.Next with { Receiver = new Hold(target, incarnation) };
        return null;
    }

    public static Decision PostponeStart(Draft draft, NodeName target)
    {
        draft.BackOff();
        draft.Become(ServiceState.Stopped, Reason(draft, target));
        draft.EndJourney(ResultCode.FencePending, draft.Next.Reason);
        return draft.Done(draft.Next.Reason);
    }

    /// <summary>Accepts an operator's confirmation that the guest is not running on the target.</summary>
    public static bool TryConfirm(Draft draft, ServiceEvent.CommandReceived command)
    {
        if (draft.Next is not { UnverifiedTarget: { } target, Receiver: null, Owner: null } || target != command.Node)
        {
            return false;
        }

        draft.Next = draft.Next with { UnverifiedTarget = null, RetryAt = null };
        ServiceState state = draft.Next is { State: ServiceState.Stopped, Journey: null } ? ServiceState.Disabled : draft.Next.State;
        draft.Become(state, $"an operator confirmed that the guest is not running on {target}");
        draft.Answer(command.RequestId, ResultCode.Success, [draft.Next.Reason]);
        return true;
    }

    public static string Reason(Draft draft, NodeName target) =>
        $"{target} left the cluster during a migration and may still run the guest. Bring {target} back, or check it and run: "
        + $"quorate disable {draft.Next.Name} --confirm-stopped {target}";
}
