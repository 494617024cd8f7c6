using Quorate.Contracts;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Planners;

/// <summary>Plans for one configured service: applies the modes of the cluster, and then selects a planner by the owner's state.</summary>
internal static class ServicePlanner
{
    private const string Disabled = "the resource manager is disabled in the configuration";
    private const string Locked = "the cluster is locked by an operator";

    public static ServicePlan Plan(ServiceContext context)
    {
        (ServiceRecord record, bool isDisabled) = (context.Record, context.Configuration.ResourceManager.IsDisabled);

        // Source: rgmanager.md 1.1, rm/@disabled.
        if (isDisabled && record.IsSteady
            && context is { Standing: OwnerStanding.Online, Membership: { IsQuorate: true, IsMaintenance: false } })
        {
            return context.Stop(Disabled);
        }

        if (ReasonToLeaveAlone(context) is { } reason)
        {
            // The resource manager may never be enabled again, so a waiting command fails.
            return (isDisabled ? Refuse(context, ResultCode.Invalid, reason) : null) ?? Evacuation.Defer(context, reason);
        }

        if (IsSuspendedByMaintenance(context))
        {
            return context.Postpone("the cluster is in maintenance");
        }

        if (context.Membership.IsLocked)
        {
            return Refuse(context, ResultCode.Again, Locked) ?? context.Postpone(Locked);
        }

        return context.Standing switch
        {
            OwnerStanding.Online or null when !record.IsIdle => context.Postpone($"an operation is in progress on {record.Pending?.Node}"),
            OwnerStanding.Lost => context.Plan(PlacementAction.AwaitFencing, null, $"its owner {record.Owner} is lost and not fenced yet"),
            OwnerStanding.Online => RunningServicePlanner.Plan(context),
            OwnerStanding.Ended when record.Journey is { Intent: Intent.Stop or Intent.Disable } =>
                context.LeaveDown($"it was being stopped when {record.Owner} went down"),
            OwnerStanding.Ended => StartPlanner.Plan(context, PlacementAction.TakeOver),
            OwnerStanding.Unknown => context.LeaveAlone($"the state of its owner {record.Owner} is unknown"),
            _ => StartPlanner.PlanToStayDown(context) ?? StartPlanner.Plan(context, PlacementAction.Start),
        };
    }

    /// <summary>True if the service may start, now or after its dependencies, or if its owner violates a constraint.</summary>
    public static bool NeedsNode(ServiceContext context) =>
        ReasonToLeaveAlone(context) is null && !context.Membership.IsLocked && !IsSuspendedByMaintenance(context) && context.Standing switch
        {
            null => context.Record.IsIdle && StartPlanner.PlanToStayDown(context) is null,
            OwnerStanding.Ended => context.Record.Journey is not { Intent: Intent.Stop or Intent.Disable },
            OwnerStanding.Online => context.Record.IsSteady && context.State.Constraints.AreViolatedBy(context.Record),
            _ => false,
        };

    /// <summary>Fails the command that waits for a plan; null if none waits.</summary>
    private static ServicePlan? Refuse(ServiceContext context, ResultCode result, string reason) => context.Record switch
    {
        { AwaitsMigration: true } => context.Plan(PlacementAction.Stay, context.Record.Owner, reason) with { Result = result },
        { AwaitsPlacement: true, Journey.RequestIds.IsEmpty: false } => context.GiveUp(result, reason),
        _ => null,
    };

    /// <summary>In maintenance, only commands are planned.</summary>
    private static bool IsSuspendedByMaintenance(ServiceContext context) =>
        context.Membership.IsMaintenance && context.Record.Journey is null or { RequestIds.IsEmpty: true };

    private static string? ReasonToLeaveAlone(ServiceContext context) => context switch
    {
        { Membership.IsQuorate: false } => "the cluster is not quorate",
        { Configuration.ResourceManager.IsDisabled: true } => Disabled,
        { Record.IsFrozen: true } => "frozen by an operator",
        _ => null,
    };
}
