using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core.Health;
using Quorate.Scheduler.Core.Placement.Forecasts;

namespace Quorate.Scheduler.Core.Workflows;

/// <summary>
/// A request check that has failed ever since the start moves its service to each other node once. After that the cause is taken to be
/// outside the service, which stays <c>Started</c>. These moves are bounded by the number of nodes, so they do not count as flapping.
/// </summary>
internal static class FailingCheckWorkflow
{
    /// <summary>Returns null if the recovery policy decides instead.</summary>
    public static Decision? OnStatusFailed(Draft draft, ServiceStatusFailed report, string failure)
    {
        if (!RequestCheck.IsLabel(report.Resource) || draft.Situation.Definition is null or { Recovery: RecoveryPolicy.Disable })
        {
            return null;
        }

        FailingCheck? known = draft.Next.FailingCheck;
        FailingCheck failing = (known ?? new([])).With(report.Node);
        if (!report.NeedsAnotherNode)
        {
            draft.Next = draft.Next with { FailingCheck = failing };
            return null;
        }

        // The node repeats a failure that lasts, so a report that was overtaken by a success can be dropped.
        if (draft.Next.Checks?.Result == CheckResult.Passed)
        {
            return draft.Done($"{failure}; ignored, because the check has passed since");
        }

        if (RelocationPreview.OtherNode(draft.Situation, failing.Nodes) is { } next)
        {
            NodeFailures.Note(draft);
            return Recover(draft, new(failing.With(next).Nodes), next, failure, $"trying {next}");
        }

        // A daemon can also hang during its start.
        if (known is null && !RequestCheck.IsResponse(report.ExitCode))
        {
            return Recover(draft, failing, report.Node, failure, $"restarting it on {report.Node}");
        }

        if (known is not { IsExhausted: true } || !known.Nodes.Contains(report.Node))
        {
            draft.Next = draft.Next with { FailingCheck = failing with { IsExhausted = true } };
            draft.Become(ServiceState.Started, $"{failure}; no other node is left to try, so it stays on {report.Node}");
        }

        return draft.Done(draft.Next.Reason);
    }

    /// <summary>Call it when the owner reports that no check fails any more.</summary>
    public static void End(Draft draft)
    {
        if (draft.Next is { FailingCheck.IsExhausted: true, State: ServiceState.Started, Pending: null })
        {
            draft.Become(ServiceState.Started, $"runs on {draft.Next.Owner}");
        }

        if (draft.Next.FailingCheck is not null)
        {
            draft.Next = draft.Next with { FailingCheck = null };
        }
    }

    /// <summary>The target counts as tried even if its start fails. The planner then chooses among all other nodes.</summary>
    private static Decision Recover(Draft draft, FailingCheck failing, NodeName target, string failure, string reason)
    {
        draft.Next = draft.Next with { FailingCheck = failing };
        RecoveryWorkflow.FailWaitingMigration(draft, failure);
        draft.Next = draft.Next with { RestartTimes = [], Journey = new(Intent.Recover) { Target = target, Reasons = [failure] } };
        CheckHistory.NoteFailure(draft, failure);
        draft.BeginStop(ServiceState.Recoverable, $"{failure}; {reason}");
        return draft.Done(draft.Next.Reason);
    }
}
