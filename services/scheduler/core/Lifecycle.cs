using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core.Placement;
using Quorate.Scheduler.Core.Successors;
using Quorate.Scheduler.Core.Workflows;

namespace Quorate.Scheduler.Core;

/// <summary>
/// Decides what one event or plan means for one service, by passing it to a type in <c>Workflows</c>. An owner is replaced only after a
/// verified stop at a later epoch, or after its incarnation has ended (rule S8).
/// </summary>
public static class Lifecycle
{
    /// <summary>Decides about a single-service event. Late, doubled and foreign events change nothing and say so.</summary>
    /// <param name="situation">The whole input, including the instant.</param>
    /// <param name="cause">What happened.</param>
    /// <returns>Always a decision; see <see cref="Decision.IsChanged"/>.</returns>
    /// <exception cref="InvariantViolation">Any exception of the decision, which parks the service (rule S13).</exception>
    public static Decision Decide(ServiceSituation situation, ServiceEvent cause) => Guarded(situation, cause, draft => cause switch
        {
            ServiceEvent.CommandReceived command => CommandRules.OnCommand(draft, command),
            ServiceEvent.OperationEnded ended => OperationResults.OnOperationEnded(draft, ended.Report),
            ServiceEvent.StatusFailed failed => RecoveryWorkflow.OnStatusFailed(draft, failed.Report),
            ServiceEvent.DeadlineDue => OperationDeadlines.OnDeadline(draft),
            ServiceEvent.InventoryReported report => InventoryCheck.OnInventory(draft, report),
            ServiceEvent.CopySearched report when draft.Next.State == ServiceState.Started =>
                Adoption.OnOwnerSearched(NodeLossWorkflow.Settled(draft), report),
            ServiceEvent.CopySearched report => SearchBeforeStart.OnFinding(NodeLossWorkflow.Settled(draft), report),
            ServiceEvent.CopyReported report => Adoption.OnUnmanaged(NodeLossWorkflow.Settled(draft), report),
            ServiceEvent.StraySurveyed survey => Health.StrayCopies.OnSurvey(draft, survey),
            ServiceEvent.Verified result => Standbys.FailedVerifications.OnVerified(draft, result),
            ServiceEvent.OwnerEnded ended => NodeLossWorkflow.OnOwnerEnded(draft, ended),
            ServiceEvent.SuccessorChosen choice => SuccessorWorkflow.OnChosen(draft, choice),
            ServiceEvent.StartReported report => SuccessorWorkflow.OnReported(draft, report),
            _ => throw new InvariantViolation($"unknown event {cause.GetType().Name}"),
        });

    /// <summary>Turns the planner's word into the next record. A plan that no longer fits the record changes nothing.</summary>
    /// <param name="situation">The record as it is now, re-read under its lock.</param>
    /// <param name="plan">The planner's word on this service.</param>
    /// <exception cref="InvariantViolation">As for <see cref="Decide"/>.</exception>
    public static Decision Apply(ServiceSituation situation, ServicePlan plan) => Guarded(situation, cause: null, draft =>
    {
        if (plan.Service != situation.Service.Name)
        {
            throw new InvariantViolation($"a plan for {plan.Service} applied to {situation.Service.Name}");
        }

        NodeLossWorkflow.Settle(draft);
        draft.StopSeeking();
        draft.Plan = plan;
        string? incomplete = IncompleteServices.Describe(situation.Definition);
        if (incomplete != draft.Next.IncompleteReason)
        {
            draft.Next = draft.Next with { IncompleteReason = incomplete };
        }

        Decision decision = plan.Action switch
        {
            _ when plan.Rename is { } step => ServiceRename.Apply(draft, step, plan.Reason),
            PlacementAction.Start or PlacementAction.TakeOver => StartWorkflow.ApplyStart(draft, plan),
            PlacementAction.Relocate => RelocationWorkflow.ApplyRelocate(draft, plan),
            PlacementAction.Migrate => MigrationWorkflow.ApplyMigrate(draft, plan),
            PlacementAction.Stay => MigrationWorkflow.ApplyStay(draft, plan),
            PlacementAction.AwaitDependents or PlacementAction.ContinueStop => DeferredStop.Apply(draft, plan),
            PlacementAction.Stop => StopWorkflow.ApplyStop(draft, plan),
            PlacementAction.Condstop or PlacementAction.Condstart => ReconfigurationWorkflow.ApplyAdjust(draft, plan),
            PlacementAction.Replace => ReconfigurationWorkflow.ApplyReplace(draft, plan),
            PlacementAction.Release => ReconfigurationWorkflow.ApplyRelease(draft, plan),
            PlacementAction.MarkRemoved => ReconfigurationWorkflow.ApplyMarkRemoved(draft, plan),
            PlacementAction.MarkDisabled => StartWorkflow.ApplyMarkDisabled(draft, plan),
            PlacementAction.GiveUp => StartWorkflow.ApplyGiveUp(draft, plan),
            PlacementAction.AwaitFencing => ApplyAwaitFencing(draft, plan),
            _ => ApplyNothing(draft, plan),
        };
        if (!decision.IsChanged && NodeBans.Lift(
            draft, ban => ban.Until <= situation.Now || draft.Next.IsRemoved || situation.Configuration.FindNode(ban.Node) is null))
        {
            return draft.Done("a ban has ended");
        }

        return decision.IsChanged ? decision with { Next = plan.NoteIn(decision.Next) } : decision;
    });

    /// <summary>True for a service that can be moved while it runs: its agent migrates, and it has no resources below it.</summary>
    public static bool IsMigratory(ServiceDefinition definition) =>
        definition.Tree.Children.All(RequestCheck.Is) && definition.Tree.Actions.Any(action => action.Name == "migrate");

    /// <summary>Only our own code runs here, so an exception parks this service and does not end the process.</summary>
    private static Decision Guarded(ServiceSituation situation, ServiceEvent? cause, Func<Draft, Decision> decide)
    {
        try
        {
            return SuccessorGate.Review(situation, cause, decide(new Draft(situation)));
        }
        catch (Exception broken) when (broken is not InvariantViolation)
        {
            throw new InvariantViolation($"{situation.Service.Name}: {broken.GetType().Name}, {broken.Message}", broken);
        }
    }

    /// <summary>If the owner has just been released, the plan's reason says why the service is not started elsewhere.</summary>
    private static Decision ApplyNothing(Draft draft, ServicePlan plan)
    {
        if (draft.IsChanged || (plan.IsReasonShown && plan.Reason != draft.Next.Reason))
        {
            // A new service whose requirements no node meets has been evaluated, and is down.
            bool isUnplaced = draft.Next.State == ServiceState.Uninitialized && plan is { IsReasonShown: true, IsDormant: not null };
            draft.Become(isUnplaced ? ServiceState.Stopped : draft.Next.State, plan.Reason);
        }

        draft.Next = plan.NoteIn(draft.Next);
        return draft.Done(plan.Reason);
    }

    /// <summary>With a pending operation, its deadline responds to the waiting commands instead.</summary>
    private static Decision ApplyAwaitFencing(Draft draft, ServicePlan plan)
    {
        if (draft.Next is { Pending: null } && (draft.Next.Owner ?? draft.Next.Hold?.Node) is { } node)
        {
            NodeLossWorkflow.AnswerBeforeFencing(draft, node);
        }

        return ApplyNothing(draft, plan);
    }
}
