using Quorate.Model.Clones;
using Quorate.Scheduler.Core.Placement.Clones;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Planners;

/// <summary>Plans the next step of a running service toward a newer configuration.</summary>
internal static class ChangedServicePlanner
{
    /// <summary>It stays where it is, and follows a newer configuration there.</summary>
    /// <remarks>Source: rgmanager.md 2.9. All stops come before what they make room for: a resource may move from one service to another.</remarks>
    public static ServicePlan Plan(ServiceContext context, ServiceChange change)
    {
        ServiceRecord record = context.Record;
        if (change.Kind == ServiceChangeKind.Defer)
        {
            return context.LeaveAlone(change.Reason);
        }

        if (context.IsBackingOff && record.RefusedFor == context.Configuration.Digest)
        {
            return context.Postpone("its owner refused the configuration change; retrying later");
        }

        // A member of a clone restarts as a whole, so that the services which need it stop first.
        CloneMember? restarting = ClonePlanner.Interrupts(change) ? context.Definition.InClone : null;
        if (restarting is not null && ClonePlanner.ReasonToWait(context, restarting) is { } wait)
        {
            return context.Postpone(wait);
        }

        if (change.Kind == ServiceChangeKind.Replace || restarting is not null)
        {
            return context.Plan(PlacementAction.Replace, null, $"the configuration changed: {change.Reason}");
        }

        if (!change.Down.IsEmpty && record.PrunedFor != context.Configuration.Digest)
        {
            return context.Plan(PlacementAction.Condstop, record.Owner, $"the configuration changed: {change.Reason}");
        }

        return context.State.Held.WaitOf(context.Record, context.Definition) is { } held
            ? context.Postpone(held)
            : context.Plan(PlacementAction.Condstart, record.Owner, $"the configuration changed: {change.Reason}");
    }
}
