using Quorate.Contracts;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Planners;

/// <summary>Plans for a service that is no longer configured.</summary>
internal static class RemovedServicePlanner
{
    public static ServicePlan Plan(PlacementState state, ServiceRecord record)
    {
        bool runs = record.IsSteady && state.Membership is { IsQuorate: true, IsMaintenance: false }
            && state.Membership.OfOwner(record) == OwnerStanding.Online;
        ServiceChange? change = state.Situation.Changes.GetValueOrDefault(record.Name);
        bool isReleased = change is { Kind: ServiceChangeKind.Release };
        // A migration that may have delivered the guest keeps the record, unless a new name has inherited it.
        bool isAccountedFor = record.UnverifiedTarget is null
            || (change?.Rename is { } rename && state.Find(rename.NewName)?.UnverifiedTarget == record.UnverifiedTarget);
        return new ServicePlan
        {
            Service = record.Name,
            Action = record switch
            {
                // The waiting command fails first, and the next plan stops the service.
                { AwaitsMigration: true } => PlacementAction.Stay,
                _ when runs => isReleased ? PlacementAction.Release : PlacementAction.Stop,
                { Owner: null, IsIdle: true, Hold: null, IsRemoved: false } when isAccountedFor => PlacementAction.MarkRemoved,
                { AwaitsPlacement: true, Journey.RequestIds.IsEmpty: false } => PlacementAction.GiveUp,
                _ => PlacementAction.LeaveAlone,
            },
            Scores = [.. state.Nodes.Select(node => new NodeScore(node.Name, Score.Illegal, "the service is not configured"))],
            Reason = "it is no longer in the configuration" + (isReleased ? $"; the {record.Name.Type} keeps running unmanaged" : ""),
            Result = ResultCode.NoService,
        };
    }
}
