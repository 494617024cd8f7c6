using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core.Placement;
using static Quorate.Scheduler.Core.Workflows.ReasonText;

namespace Quorate.Scheduler.Core.Workflows;

/// <summary>
/// A service stays <c>Started</c> while it adopts a new configuration in two operations: removed resources stop, and the others start once
/// no other service holds them. The exits are <c>Recoverable</c> on failure, <c>Stopping</c> for a restart, and <c>Disabled</c>.
/// </summary>
internal static class ReconfigurationWorkflow
{
    public static Decision ApplyAdjust(Draft draft, ServicePlan plan)
    {
        if (ObjectionToChange(draft) is { } objection)
        {
            return draft.Done($"the plan is outdated: {objection}");
        }

        (NodeName owner, Incarnation incarnation) =
            (draft.Next.Owner!.Value, draft.Next.OwnerIncarnation!.Value); // a started service has an owner
        draft.Next = draft.Next with { Journey = new(Intent.Reconfigure) { Target = owner } };
        draft.Become(ServiceState.Started, plan.Reason);
        draft.Order(plan.Action == PlacementAction.Condstop ? NodeAction.Condstop : NodeAction.Condstart, owner, incarnation, plan.Reason);
        draft.Next = draft.Next with { Pending = draft.Next.Pending! with { EditedAt = draft.Situation.Now } }; // ordered just now
        if (draft.Next.Pending is { Action: NodeAction.Condstart } order)
        {
            // From now on it may hold these resources, so services that get them from a newer configuration wait.
            draft.Next = draft.Next with { RunsBy = order.ConfigurationDigest, Pending = order with { RanBy = draft.Next.RunsBy } };
        }

        return draft.Done(plan.Reason);
    }

    /// <summary>Stops the service with its old configuration. It then starts with the new one, on the same node if possible.</summary>
    public static Decision ApplyReplace(Draft draft, ServicePlan plan)
    {
        if (ObjectionToChange(draft) is { } objection)
        {
            return draft.Done($"the plan is outdated: {objection}");
        }

        draft.Next = draft.Next with { Journey = new(Intent.Restart) { Target = draft.Next.Owner } };
        draft.BeginStop(ServiceState.Stopping, plan.Reason);
        return draft.Done(plan.Reason);
    }

    /// <summary>The service runs on unmanaged. The hold keeps it from starting elsewhere if it is configured again (rule S11).</summary>
    public static Decision ApplyRelease(Draft draft, ServicePlan plan)
    {
        if (ObjectionToChange(draft) is { } objection)
        {
            return draft.Done($"the plan is outdated: {objection}");
        }

        Hold hold = new(draft.Next.Owner!.Value, draft.Next.OwnerIncarnation!.Value); // a started service has an owner
        draft.ReleaseOwner();
        draft.Next = draft.Next with { Hold = hold, IsRemoved = true, StartFailures = 0, RetryAt = null };
        draft.Become(ServiceState.Disabled, plan.Reason);
        return draft.Done(plan.Reason);
    }

    public static Decision ApplyMarkRemoved(Draft draft, ServicePlan plan)
    {
        if (draft.Next is not { Owner: null, IsIdle: true, Hold: null, IsRemoved: false } || draft.Situation.Definition is not null)
        {
            return draft.Done("the plan is outdated: the service is active or configured again");
        }

        draft.EndJourney(ResultCode.NoService, plan.Reason);
        draft.Next = draft.Next with { IsRemoved = true, IsFrozen = false };
        draft.Become(ServiceState.Disabled, plan.Reason);
        return draft.Done(plan.Reason);
    }

    private static string? ObjectionToChange(Draft draft) => draft switch
    {
        { Next: not { State: ServiceState.Started, Pending: null, Journey: null, IsFrozen: false, Owner: not null } } =>
            "the service is busy, frozen or not started",
        { Situation.OwnerStanding: not OwnerStanding.Online } => "its owner is not online",
        { Situation.Membership: not { IsQuorate: true, IsMaintenance: false, IsLocked: false } } =>
            "the cluster is locked, in maintenance or not quorate",
        _ => null,
    };

    /// <summary>
    /// True if the service runs with another configuration than the active one. A service that gave up a resource is behind even if the
    /// digests agree, because this scheduler may not have the configuration that reassigned the resource (rule S1).
    /// </summary>
    public static bool IsBehind(Draft draft) => draft.Situation.IsConfigurationOutdated
        || draft.Next.PrunedFor is not null || (draft.Next.RunsBy is { } digest && digest != draft.Situation.Configuration.Digest);

    public static void OnCondstopped(Draft draft, OperationEnded report, string? digest)
    {
        switch (report.Outcome)
        {
            case OperationOutcome.Succeeded:
                draft.Next = draft.Next with
                {
                    Pending = null, Journey = null, PrunedFor = digest, RefusedFor = null, StartFailures = 0, RetryAt = null,
                };
                draft.Become(ServiceState.Started, $"stopped removed or changed resources on {report.Node}");
                // Other services may be waiting for the released resources.
                draft.SeekSweep();
                break;
            case OperationOutcome.Refused:
                PutOff(draft, report);
                break;
            default:
                RecoveryWorkflow.Recover(draft, $"{report.Node} could not stop removed or changed resources{Culprit(report)}");
                break;
        }
    }

    public static void OnCondstarted(Draft draft, OperationEnded report, PendingOperation order)
    {
        if (order.RenamedFrom is { } old)
        {
            ServiceRename.OnAnswer(draft, report, order, old);
            return;
        }

        switch (report.Outcome)
        {
            case OperationOutcome.Succeeded:
                draft.Next = draft.Next with { RunsByVersion = order.ConfigurationVersion };
                draft.Next = draft.Next with
                {
                    Pending = null, Journey = null, RunsBy = order.ConfigurationDigest, PrunedFor = null, RefusedFor = null,
                    StartFailures = 0, RetryAt = null,
                };
                draft.Become(ServiceState.Started, $"runs on {report.Node} by configuration version {order.ConfigurationVersion}");
                PartialServices.Note(draft, report);
                ProvenNodes.Note(draft, report);
                if (!draft.Next.Newcomers.IsEmpty || order.ConfigurationDigest != draft.Situation.Configuration.Digest)
                {
                    draft.SeekPlacement();
                }

                break;
            case OperationOutcome.Refused:
                PutOff(draft, report);
                break;
            default:
                RecoveryWorkflow.Recover(draft,
                    $"{report.Node} could not apply configuration version {order.ConfigurationVersion}{Culprit(report)}");
                break;
        }
    }

    /// <summary>The node changed nothing. A sweep finds the same difference, with a back-off (rule S13).</summary>
    private static void PutOff(Draft draft, OperationEnded report)
    {
        string? runsBy = draft.Next.Pending is { Action: NodeAction.Condstart, RanBy: { } before } ? before : draft.Next.RunsBy;
        string? refused = draft.Next.Pending?.ConfigurationDigest;
        draft.Next = draft.Next with { Pending = null, Journey = null, RunsBy = runsBy, RefusedFor = refused };
        draft.BackOff();
        draft.Become(ServiceState.Started,
            $"runs on {report.Node} with an older configuration; the node refused the change{Because(report.Detail)}; retrying later");
    }
}
