using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Clones;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>Plans the next step of a running service toward a newer configuration.</summary>
internal static class ChangedServicePlanner
{
    /// <summary>It stays where it is, and follows a newer configuration there.</summary>
    /// <remarks>Source: rgmanager.md 2.9. All stops come before what they make room for: a resource may move from one service to another.</remarks>
    public static ServicePlan Changed(Case @case, ServiceChange change)
    {
        ServiceRecord record = @case.Record;
        if (change.Kind == ServiceChangeKind.Defer)
        {
            return @case.LeaveAlone(change.Reason);
        }

        if (@case.MustRest && record.RefusedFor == @case.Board.Situation.Configuration.Digest)
        {
            return @case.LeaveBusy("its owner refused the configuration change; retrying later");
        }

        // A member of a clone restarts as a whole, so that the services which need it stop first.
        CloneMember? restarting = ClonePlanner.Interrupts(change) ? @case.Definition.InClone : null;
        if (restarting is not null && ClonePlanner.ReasonToWait(@case, restarting) is { } wait)
        {
            return @case.LeaveBusy(wait);
        }

        if (change.Kind == ServiceChangeKind.Replace || restarting is not null)
        {
            return @case.With(PlacementAction.Replace, null, $"the configuration changed: {change.Reason}");
        }

        if (!change.Down.IsEmpty && record.PrunedFor != @case.Board.Situation.Configuration.Digest)
        {
            return @case.With(PlacementAction.Condstop, record.Owner, $"the configuration changed: {change.Reason}");
        }

        return @case.Board.StillHeld(@case.Record, @case.Definition) is { } held
            ? @case.LeaveBusy(held)
            : @case.With(PlacementAction.Condstart, record.Owner, $"the configuration changed: {change.Reason}");
    }
}
