using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.Rules;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Planners;

/// <summary>Plans for both names of a renamed service. The new name's first evaluation decides whether it keeps running.</summary>
internal sealed class RenamePlanner(PlacementState state)
{
    private Dictionary<ServiceName, ServiceRecord>? _oldByNew;
    private ILookup<Predecessor, ServiceRecord>? _successors;

    private PlacementSituation Situation => state.Situation;

    /// <summary>The plan for a service that takes part in a rename now; null for any other.</summary>
    public ServicePlan? Plan(ServiceRecord record) =>
        Situation.Changes.IsEmpty ? null
        : Situation.Configuration.FindService(record.Name) is not { } definition ? PlanOldName(record)
        : OldRecordOf(record) is { } old ? PlanNewName(record, definition, old)
        : null;

    /// <summary>True for a new name whose resources run under the old name. Its dependents need not stop.</summary>
    public bool RunsUnderOldName(ServiceRecord record) => OldRecordOf(record) is { State: ServiceState.Started };

    /// <summary>The service that has taken over the resources of an old name, or is doing so.</summary>
    private ServiceRecord? SuccessorOf(ServiceRecord old)
    {
        _successors ??= Situation.Services.Select(record => (Record: record, From: record.Pending?.RenamedFrom ?? record.RenamedFrom))
            .Where(pair => pair.From is not null).ToLookup(pair => pair.From!, pair => pair.Record); // not null: the line before
        return _successors[new(old.Name, old.NextEpoch)].FirstOrDefault();
    }

    private ServicePlan? PlanOldName(ServiceRecord old)
    {
        if (SuccessorOf(old) is { } successor)
        {
            return successor.RenamedFrom == new Predecessor(old.Name, old.NextEpoch)
                ? With(old, PlacementAction.MarkRemoved, null, $"renamed to {successor.Name}") with { Rename = new RenameStep.Retire() }
                : With(old, PlacementAction.LeaveAlone, old.Owner, $"it is being renamed to {successor.Name}");
        }

        // An evaluation of a few services may not have loaded the new name.
        return NewNameOf(old) is { } name && old.Journey is null && (state.Find(name) is not { } record || OldRecordOf(record) == old)
            ? With(old, PlacementAction.LeaveAlone, old.Owner, $"it is being renamed to {name}")
            : null;
    }

    private ServicePlan PlanNewName(ServiceRecord record, ServiceDefinition definition, ServiceRecord old)
    {
        string renamed = $"renamed from {old.Name}";
        if (Situation.Membership is not { IsQuorate: true, IsMaintenance: false, IsLocked: false })
        {
            return With(record, PlacementAction.LeaveAlone, null, $"{renamed}; the cluster is locked, in maintenance or not quorate");
        }

        if (old.Pending is { Action: NodeAction.Condstart } change
            && Situation.Membership.OnlineIncarnation(change.Node) == change.Incarnation)
        {
            return With(record, PlacementAction.LeaveAlone, null, $"{renamed}, whose previous change is still in progress");
        }

        if (old.Successor is { } successor)
        {
            return With(record, PlacementAction.LeaveAlone, null, $"{renamed}, which {successor.Node} could still start");
        }

        Hold? place = old is { Owner: { } owner, OwnerIncarnation: { } incarnation } ? new(owner, incarnation) : old.Hold;
        string? obstacle = place is null ? null : Obstacle(old, place, definition);
        if (place is null || obstacle is not null)
        {
            string reason = obstacle is null ? renamed : $"{renamed}, which stops first because {obstacle}";
            return With(record, PlacementAction.LeaveAlone, null, reason) with { Rename = new RenameStep.Inherit(old) };
        }

        state.Place(place.Node, definition, record);
        return With(record, PlacementAction.Condstart, place.Node, $"{renamed}; it keeps running on {place.Node}")
            with { Rename = new RenameStep.TakeOver(old, place) };
    }

    private string? Obstacle(ServiceRecord old, Hold place, ServiceDefinition definition) => old switch
    {
        _ when Situation.Membership.Of(place.Node, place.Incarnation, old.Generation) != OwnerStanding.Online =>
            $"{place.Node} is not online",
        _ when state.IsParked(old.Name) => "it is parked",
        not ({ State: ServiceState.Started } or { IsRemoved: true }) or not { Pending: null, Journey: null, Receiver: null } =>
            "it is busy or has failed",
        not { IsPartial: false, NotStarted: null, PrunedFor: null } => "some of its resources are stopped",
        _ when !FailoverDomainScore.Allows(Situation.Configuration, definition, place.Node) =>
            $"the failover domain excludes {place.Node}",
        _ => Situation.Changes[old.Name].Rename?.Obstacle,
    };

    /// <summary>The record of the old name, for a new name that has not been evaluated yet.</summary>
    public ServiceRecord? OldRecordOf(ServiceRecord record)
    {
        if (!ServiceRename.IsNew(record) || state.IsParked(record.Name))
        {
            return null;
        }

        _oldByNew ??= Situation.Changes.Keys.Order().Select(state.Find).OfType<ServiceRecord>().Where(old => SuccessorOf(old) is null)
            .Select(old => (Old: old, Name: NewNameOf(old))).Where(pair => pair.Name is not null)
            .DistinctBy(pair => pair.Name).ToDictionary(pair => pair.Name.GetValueOrDefault(), pair => pair.Old);
        return _oldByNew.GetValueOrDefault(record.Name);
    }

    /// <summary>Once its removal has begun, only a guest that was left running can still be renamed.</summary>
    private ServiceName? NewNameOf(ServiceRecord old) =>
        !Situation.Configuration.ResourceManager.IsDisabled && Situation.Changes.GetValueOrDefault(old.Name) is { } change
        && (!old.IsRemoved || (change.Kind == ServiceChangeKind.Release && old.Hold is not null))
            ? change.Rename?.NewName
            : null;

    private ServicePlan With(ServiceRecord record, PlacementAction action, NodeName? node, string reason) => new()
    {
        Service = record.Name,
        Action = action,
        Node = node,
        Scores = [.. state.Nodes.Select(each => new NodeScore(each.Name, each.Name == node ? Score.Good : Score.Illegal, null))],
        Reason = reason,
    };
}
