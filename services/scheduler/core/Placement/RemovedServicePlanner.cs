using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>Plans for a service that is no longer configured.</summary>
internal static class RemovedServicePlanner
{
    public static ServicePlan Unconfigured(Board board, ServiceRecord record)
    {
        MembershipView membership = board.Situation.Membership;
        bool runs = record is { State: ServiceState.Started, IsFrozen: false, Journey: null, Pending: null, Owner: { } owner, OwnerIncarnation: { } incarnation }
            && membership is { IsQuorate: true, IsMaintenance: false } && membership.Of(owner, incarnation, record.Generation) == OwnerStanding.Online;
        bool isAsked = record is { State: ServiceState.Started, Pending: null, Journey.Intent: Intent.Migrate };
        bool isLetGo = board.Situation.Changes.GetValueOrDefault(record.Name) is { Kind: ServiceChangeKind.Release };
        // A migration that may have delivered the guest keeps the record, unless a new name has inherited it.
        bool isAccountedFor = record.UnverifiedTarget is null
            || (board.Situation.Changes.GetValueOrDefault(record.Name)?.Rename is { } rename
                && board.Find(rename.NewName)?.UnverifiedTarget == record.UnverifiedTarget);
        bool isAtRest = isAccountedFor && record is { Owner: null, IsIdle: true, Hold: null, IsRemoved: false };
        // Held, or taken out once more before the planner saw it back: whoever waits is told.
        bool isAwaited = record is { AwaitsPlacement: true, Journey.RequestIds.IsEmpty: false };
        return new ServicePlan
        {
            Service = record.Name,
            // Answered first: the next look stops it.
            Action = isAsked ? PlacementAction.Stay : runs ? isLetGo ? PlacementAction.Release : PlacementAction.Stop : isAtRest ? PlacementAction.MarkRemoved : isAwaited ? PlacementAction.GiveUp : PlacementAction.LeaveAlone,
            Scores = [.. board.Nodes.Select(node => new NodeScore(node.Name, Score.Illegal, "the service is not configured"))],
            Reason = "it is no longer in the configuration" + (isLetGo ? $"; the {record.Name.Type} keeps running unmanaged" : ""),
            Result = ResultCode.NoService,
        };
    }
}
