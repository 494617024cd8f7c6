using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core.Health;
using static Quorate.Scheduler.Core.Workflows.ReasonText;

namespace Quorate.Scheduler.Core.Workflows;

/// <summary>Passes the result of the pending operation to its workflow, and ignores every other result.</summary>
internal static class OperationResults
{
    public static Decision OnOperationEnded(Draft draft, OperationEnded report)
    {
        NodeLossWorkflow.Settle(draft);
        return draft.Done(Take(draft, report));
    }

    /// <summary>Returns the reason of the decision.</summary>
    public static string Take(Draft draft, OperationEnded report)
    {
        ServiceRecord service = draft.Next;
        bool isOurs = service.Pending is { } pending && service.PendingEpoch == report.Epoch && pending.Action == report.Action
            && pending.Node == report.Node && pending.Incarnation == report.Incarnation;
        if (!isOurs)
        {
            if (service.Pending is { } asked && RelocationWorkflow.IsMoving(service) && report.Epoch == service.PendingEpoch
                && Contradiction(report, asked) is { } message)
            {
                draft.Raise(message, IdOf(draft, report.Node));
            }

            return $"no such operation is pending (epoch {report.Epoch}, {Text(report.Action)} on {report.Node}); ignored";
        }

        ServiceFacts.Note(draft, report.Incarnation, report.Epoch, report.Facts);
        UnverifiedMigration.Note(draft, report);
        switch (report.Action)
        {
            case NodeAction.Start when report.Outcome == OperationOutcome.Succeeded:
                StartWorkflow.OnStarted(draft, report);
                break;
            case NodeAction.Start when report.Outcome == OperationOutcome.Refused && service.Pending is { Adopts: true }:
                Adoption.OnRefused(draft, report);
                break;
            case NodeAction.Start:
                StartWorkflow.OnStartFailed(draft, report);
                break;
            // Only the monitors verify a stop (rule S9). A successful exit code alone leaves a hold.
            case NodeAction.Stop when report is { Outcome: OperationOutcome.Succeeded, IsRunning: false }:
                StopWorkflow.OnStopProven(draft, report);
                break;
            case NodeAction.Stop when service.Pending is { AwaitsFencing: true } failed:
                return $"{failed.Node} is being fenced for this stop already; ignored";
            case NodeAction.Stop when report.Outcome == OperationOutcome.Refused:
                FailedStopWorkflow.AskAgainLater(draft, report, $"{report.Node} refused to stop it{Because(report.Detail)}; retrying");
                break;
            // During a shutdown, the guard kills the service or reboots the node, so no fencing is needed.
            case NodeAction.Stop when draft.Situation.Membership.IsHandingOver(report.Node):
                FailedStopWorkflow.AskAgainLater(draft, report,
                    $"could not verify the stop on {report.Node}{Culprit(report)}; waiting for {report.Node} to shut down");
                break;
            case NodeAction.Stop when FailedStopWorkflow.MayFence(draft, report.Node, report.RequestsFencing):
                FailedStopWorkflow.FenceForStop(draft, report);
                break;
            case NodeAction.Stop:
                FailedStopWorkflow.OnStopFailed(draft, report);
                break;
            case NodeAction.Receive:
                MigrationWorkflow.OnReceiving(draft, report);
                break;
            case NodeAction.Migrate:
                MigrationWorkflow.OnMigrated(draft, report);
                break;
            case NodeAction.Condstop:
                ReconfigurationWorkflow.OnCondstopped(draft, report, service.Pending?.ConfigurationDigest);
                break;
            case NodeAction.Condstart:
                ReconfigurationWorkflow.OnCondstarted(draft, report, service.Pending!); // checked by isOurs
                break;
            case NodeAction.Convalesce when service.Journey?.Resource is { } resource:
                ResourceRestartWorkflow.OnRestarted(draft, report, resource);
                break;
            case NodeAction.Convalesce:
                ConvalescenceWorkflow.OnConvalesced(draft, report);
                break;
            default:
                FailedStopWorkflow.OnProbed(draft, report);
                break;
        }

        if (draft.Next.State == ServiceState.Started && draft.Next.OwnerIncarnation == report.Incarnation)
        {
            CheckHistory.Note(draft, report.CheckResult);
        }

        return draft.Next.Reason;
    }

    /// <summary>
    /// For a result with the pending epoch: #60 if it is from another node or incarnation, and #61 if it is for another action.
    /// </summary>
    private static CatalogueMessage? Contradiction(OperationEnded report, PendingOperation asked) =>
        report.Node != asked.Node || report.Incarnation != asked.Incarnation ? CatalogueMessage.RelocateReplyMangled
        : report.Action != asked.Action ? CatalogueMessage.RelocateReplyInvalid
        : null;
}
