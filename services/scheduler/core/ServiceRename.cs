using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core.Placement;

namespace Quorate.Scheduler.Core;

/// <summary>The transitions of a renamed service.</summary>
/// <remarks>
/// The new name becomes an owner beside the old name, in the same incarnation, and sends a condstart that names the old one. The old
/// name gives up its owner only after the node has confirmed.
/// </remarks>
internal static class ServiceRename
{
    /// <summary>True for a service that nothing has happened to since it was added to the configuration.</summary>
    public static bool IsNew(ServiceRecord record) =>
        record is { Owner: null, Hold: null, Pending: null, Journey: null, IsFrozen: false } && (!record.WasEvaluated || record.IsRemoved);

    public static Decision Apply(Draft draft, RenameStep step, string reason)
    {
        switch (step)
        {
            case RenameStep.TakeOver takeOver when IsNew(draft.Next):
                TakeOver(draft, takeOver.Old, takeOver.Place, reason);
                break;
            case RenameStep.Inherit inherit when IsNew(draft.Next):
                Inherit(draft, inherit.Old, reason);
                break;
            case RenameStep.Retire when draft.Next is { Pending: null, Receiver: null }:
                Retire(draft, reason);
                break;
            default:
                return draft.Done("the plan is outdated: the renamed service has changed");
        }

        return draft.Done(reason);
    }

    /// <summary>The node has taken the resources over, or has refused without changing anything.</summary>
    public static void OnAnswer(Draft draft, OperationEnded report, PendingOperation order, Predecessor old)
    {
        draft.SeekSweep();
        if (report.Outcome == OperationOutcome.Succeeded)
        {
            draft.Next = draft.Next with
            {
                Pending = null, RenamedFrom = old, RunsByVersion = order.ConfigurationVersion, StartEndedAt = report.EndedAt,
            };
            draft.Become(ServiceState.Started, $"renamed from {old.Service}; it kept running on {report.Node}");
            draft.EndJourney(ResultCode.Success, draft.Next.Reason);
        }
        else if (report.Outcome == OperationOutcome.Refused)
        {
            draft.ReleaseOwner();
            draft.Next = draft.Next with { RunsBy = null, LastOwner = null };
            draft.Become(
                ServiceState.Stopped, $"renamed from {old.Service}, which stops first because {report.Node} refused: {report.Detail}");
        }
        else
        {
            draft.BeginStop(ServiceState.Stopping, $"the rename from {old.Service} failed on {report.Node}: {report.Detail}");
        }
    }

    private static void TakeOver(Draft draft, ServiceRecord old, Hold place, string reason)
    {
        Continue(draft, old);
        draft.Next = draft.Next with { Journey = new(Intent.Start) { Target = place.Node } };
        draft.Next = draft.Next with
        {
            Owner = place.Node,
            OwnerIncarnation = place.Incarnation,
            RunsBy = draft.Situation.Configuration.Digest,
            Epoch = draft.Next.NextEpoch,
            Pending = draft.FirstAttempt(NodeAction.Condstart, place.Node, place.Incarnation)
                with { RenamedFrom = new(old.Name, old.NextEpoch) },
        };
        draft.Become(ServiceState.Starting, reason);
        draft.Send(reason);
    }

    private static void Inherit(Draft draft, ServiceRecord old, string reason)
    {
        bool isDisabled = old is { State: ServiceState.Disabled, Journey: null, IsRemoved: false }
            or { Journey: { Intent: Intent.Disable, RequestIds.IsEmpty: false } }
            or { IsRemoved: false, Owner: null, Hold.Interrupted.Intent: Intent.Disable }
            or { IsRemoved: false, Hold.Interrupted: not null, Journey.Intent: Intent.Disable };
        Journey? stop = old.Journey is { Intent: Intent.Stop, RequestIds.IsEmpty: false } ? old.Journey
            : old is { State: ServiceState.Failed, Hold.Interrupted: { Intent: Intent.Stop, IsOperators: true } interrupted } ? interrupted
            : null;
        Continue(draft, old);
        draft.Next = draft.Next with
        {
            AwaitsOperator = old.AwaitsOperator || stop is { KeepsStopped: true },
            AwaitsTransition = old.AwaitsTransition || stop is { KeepsStopped: false },
            Journey = !isDisabled && stop is null && old.Owner is { } owner ? new(Intent.Start) { Target = owner } : null,
        };
        draft.Become(isDisabled ? ServiceState.Disabled : ServiceState.Stopped, reason);
        draft.SeekSweep();
    }

    /// <summary>
    /// The new name gets the whole record of the old one, except for what describes a run or an operation under one of the two names.
    /// Epochs continue across the rename, because the NFS client lists on exported file systems are ordered by them.
    /// </summary>
    private static void Continue(Draft draft, ServiceRecord old)
    {
        ServiceRecord own = draft.Next;
        draft.Next = old with
        {
            Name = own.Name, State = own.State, Since = own.Since, RenamedFrom = own.RenamedFrom,
            // A name that has never run is searched for before its first start.
            LastOwner = own.LastOwner is null ? null : old.LastOwner ?? own.LastOwner,
            Epoch = own.Epoch, NewestEpoch = Math.Max(own.NewestEpoch, old.NextEpoch), ConfirmedStops = own.ConfirmedStops,
            Owner = null, OwnerIncarnation = null, Hold = null, Receiver = own.Receiver, Pending = null, Journey = null,
            IsPartial = false, NotStarted = null, FailedMigration = null, IncompleteReason = own.IncompleteReason,
            RunsBy = null, RunsByVersion = 0, PrunedFor = null, RefusedFor = null, DefinedBy = draft.Situation.Configuration.Digest,
            WasEvaluated = true, IsRemoved = false,
        };
    }

    /// <summary>The new epoch outdates inventories that still list the old name as running.</summary>
    private static void Retire(Draft draft, string reason)
    {
        draft.ReleaseOwner();
        draft.Next = draft.Next with { Epoch = draft.Next.NextEpoch, Hold = null, IsRemoved = true, IsFrozen = false, RetryAt = null };
        draft.EndJourney(ResultCode.NoService, reason);
        draft.Become(ServiceState.Disabled, reason);
        draft.SeekSweep();
    }
}
