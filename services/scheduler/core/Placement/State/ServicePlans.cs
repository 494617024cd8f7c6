using Quorate.Contracts;
using Quorate.Scheduler.Core.Placement.Capacity;
using Quorate.Scheduler.Core.Placement.Rules;

namespace Quorate.Scheduler.Core.Placement.State;

/// <summary>Creates the plan for a service, and records a start, move or stop in the <see cref="PlacementState"/>.</summary>
internal static class ServicePlans
{
    public static ServicePlan Plan(this ServiceContext context, PlacementAction action, NodeName? node, string reason) => new()
    {
        Service = context.Record.Name,
        Action = action,
        Node = node,
        Scores = context.Scores,
        Reason = reason,
        PlacedBy = context.Record is { State: ServiceState.Started, PlacedBy: null } ? context.Rules : null,
    };

    public static ServicePlan LeaveAlone(this ServiceContext context, string reason) =>
        context.Plan(PlacementAction.LeaveAlone, context.Record.Owner, reason);

    /// <summary>Leaves a service without a node, also if its record still names an owner that has ended.</summary>
    public static ServicePlan LeaveDown(this ServiceContext context, string reason) =>
        context.Plan(PlacementAction.LeaveAlone, null, reason);

    /// <summary>Leaves the service alone for now. The nodes that have joined are stored, so that a failback can follow later.</summary>
    public static ServicePlan Postpone(this ServiceContext context, string reason) =>
        context.LeaveAlone(reason) with { Newcomers = context.JoinedNodes };

    /// <summary>Keeps the service on its owner after all nodes were considered under the active rules.</summary>
    public static ServicePlan KeepOnOwner(this ServiceContext context, string reason) =>
        context.LeaveAlone(reason) with { Newcomers = [], PlacedBy = context.Rules };

    public static ServicePlan GiveUp(this ServiceContext context, ResultCode result, string reason) =>
        context.Plan(PlacementAction.GiveUp, null, reason) with { Result = result };

    public static ServicePlan PlaceOn(this ServiceContext context, NodeName node, PlacementAction action, string reason)
    {
        (ServiceRecord record, bool isRunning) = (context.Record, context.Standing == OwnerStanding.Online);
        context.State.Place(node, context.Definition, record);
        reason = isRunning ? reason : context.State.Correction?.ReasonToStart(record.Name, node) ?? reason;
        bool stopsFirst = record.Hold is not null && context.Change is { Down.IsEmpty: false };
        ServicePlan plan = context.Plan(action, node, reason) with { StopsFirst = stopsFirst };
        return record.Journey switch
        {
            // The node was chosen earlier. A later edit is considered once the service runs.
            { Intent: Intent.Failback } => plan,
            { Intent: Intent.Restart or Intent.Recover } journey when journey.Target == node => plan,
            null when record.StoppedFor?.Node == node => plan,
            // The newcomers are kept for another attempt, should a migration fail.
            null when isRunning => plan with { PlacedBy = context.Rules },
            _ when FailbackDelay.FlappingOwner(context) is { } owner && owner != node =>
                plan with { Newcomers = [owner], PlacedBy = context.Rules },
            _ => plan with { Newcomers = [], PlacedBy = context.Rules },
        };
    }

    /// <summary>Moves a running service, by live migration if it supports that.</summary>
    /// <param name="mustLeave">False if the service may also stay on its owner.</param>
    /// <remarks>Source: rgmanager.md 4.3.</remarks>
    public static ServicePlan MoveTo(this ServiceContext context, NodeName node, string reason, bool mustLeave = true)
    {
        PlacementAction action = Lifecycle.IsMigratory(context.Definition) ? PlacementAction.Migrate : PlacementAction.Relocate;
        return action == PlacementAction.Migrate && context.IsBackingOff && context.IsRepeated
            ? context.Postpone($"the last migration failed and will be retried: {reason}")
            : context.PlaceOn(node, action, reason) with { MustLeave = mustLeave };
    }

    public static ServicePlan Stop(this ServiceContext context, string reason)
    {
        context.State.Remove(context.Definition, context.Record);
        return context.Plan(PlacementAction.Stop, null, reason);
    }

    /// <summary>The plan to wait for a node that other services are going to leave; null if there is no such node.</summary>
    public static ServicePlan? AwaitRoom(this ServiceContext context, Func<string, ServicePlan> wait)
    {
        NodeName? awaited = context.State.Correction is { } correction && correction.TryGetNode(context.Record.Name, out NodeName? assigned)
            ? assigned : context.State.Eviction?.MakeRoom(context);
        if (awaited is not { } node)
        {
            return null;
        }

        string? objection = context.ObjectionTo(node);
        string reason = CapacityLedger.IsShortage(objection)
            ? $"it waits until other services have left {node} to make room" : $"waiting to start on {node}: {objection}";
        return wait(reason) with { AwaitedNode = node };
    }
}
