using Quorate.Contracts;
using Quorate.Scheduler.Core.Placement.Clones;
using Quorate.Scheduler.Core.Placement.Constraints;
using Quorate.Scheduler.Core.Placement.Reasons;
using Quorate.Scheduler.Core.Placement.Rules;
using Quorate.Scheduler.Core.Placement.State;
using Quorate.Scheduler.Core.Workflows;

namespace Quorate.Scheduler.Core.Placement.Planners;

/// <summary>Decides whether and where a service without a live owner starts.</summary>
internal static class StartPlanner
{
    /// <summary>The plan for a service that must not start now; null if it may.</summary>
    public static ServicePlan? PlanToStayDown(ServiceContext context)
    {
        ServiceRecord record = context.Record;
        bool nodesChanged = context.Cause is PlacementEvent.NodeChanged or PlacementEvent.QuorumFormed;
        return record switch
        {
            { IsRetryingStop: true } => context.LeaveAlone("its stop failed and is being repeated"),
            { IsFlapping: true, Journey.RequestIds.IsEmpty: true } when context.IsBackingOff
                && Promotion.FoundPromoted(context.State, context.Definition).Length == 0 => context.LeaveAlone(Flapping.Reason(record)),
            { State: ServiceState.Failed } => context.LeaveAlone("the service has failed; disable it to clear the failure"),
            { State: ServiceState.Disabled, Journey: null, IsRemoved: false } => context.LeaveAlone("it is disabled"),
            { Journey: null } when (!record.WasEvaluated || record.IsRemoved) && !context.Definition.IsAutostart =>
                context.Plan(PlacementAction.MarkDisabled, null, "autostart is off and it never ran"),
            { Journey: null, AwaitsOperator: true } => context.LeaveAlone("stopped by an operator until it is enabled"),
            { Journey: null, AwaitsTransition: true } when !nodesChanged =>
                context.LeaveAlone("stopped by an operator until the next node transition"),
            _ when IncompleteServices.Describe(context.Definition) is { } incomplete && !IncompleteServices.IsInUse(record) =>
                record.Journey is null ? context.LeaveAlone(incomplete) : context.GiveUp(ResultCode.Invalid, incomplete),
            // Two related services that cannot start would otherwise trigger each other's retries forever (rule S13).
            { Journey: null } when context.IsRepeated && context.IsBackingOff =>
                context.LeaveAlone(record.OwedSearch?.Obstacle ?? "the last start did not succeed on any node; retrying later"),
            { Hold: { } hold } when !context.Membership.HasEnded(hold, record)
                && context.Membership.OnlineIncarnation(hold.Node) != hold.Incarnation =>
                context.Plan(PlacementAction.AwaitFencing, null, $"it may still run on {hold.Node}, which is not fenced yet"),
            _ => null,
        };
    }

    /// <summary>The available node to try first. A failed primary returns only if no instance has a higher score.</summary>
    public static NodeName? RequestedNode(ServiceContext context) =>
        context.Record.Journey is { Target: { } target } journey && context.Membership.IsAvailable(target)
        && (journey.Intent != Intent.Recover || Promotion.WhyBehind(context.State, context.Definition, target) is null) ? target : null;

    /// <summary>Plans a start or takeover, or the wait for one.</summary>
    public static ServicePlan Plan(ServiceContext context, PlacementAction action) =>
        Promotion.Annotate(context, Choose(context, action)) with
        {
            IsChangedSinceLastRun = context.Change is { Up.IsEmpty: false },
            IsDiverted = context.State.Correction?.IsDiverted(context.Record.Name) == true,
        };

    private static ServicePlan Choose(ServiceContext context, PlacementAction action)
    {
        ServiceRecord record = context.Record;
        Journey? journey = record.Journey;
        if (DependencyRules.Awaited(context) is { } needed)
        {
            string missing = $"it needs {needed}, which is not started{context.State.ParkedNote(needed)}";
            bool isAssigned = context.State.Correction?.NodeOf(record.Name) is not null;
            return journey is null || (isAssigned && (journey.Intent != Intent.Start || DependencyRules.LendsPriority(context)))
                ? context.LeaveDown(missing) with { AwaitedService = needed }
                : context.GiveUp(ResultCode.Depend, missing);
        }

        if (context.State.Held.WaitOf(context.Record, context.Definition) is { } held)
        {
            return journey is null or { RequestIds.IsEmpty: true } ? context.LeaveDown(held) : context.GiveUp(ResultCode.Again, held);
        }

        if ((CloneOrder.ReasonToWait(context) ?? Promotion.ReasonToAwaitAdoption(context)) is { } wait)
        {
            return context.LeaveDown(wait) with { IsReasonShown = true, IsDormant = false };
        }

        if (context.Groups.NodeOf(record.Name) is { } chosen)
        {
            return WithGroup(context, chosen, action);
        }

        if (RequestedNode(context) is { } target && context.CanTake(target))
        {
            return context.PlaceOn(target, action, $"{target} is the requested node ({ReasonText.Text(context.ScoreOf(target))})");
        }

        if (context.BestNode() is { } node)
        {
            string score = ReasonText.Text(context.ScoreOf(node));
            return context.PlaceOn(node, action, action == PlacementAction.TakeOver
                ? $"taking over from {record.Owner}, which is down, on {node} ({score})"
                : $"starting on {node} ({score})");
        }

        if (journey is { Origin: { } origin } && context.CanReturnTo(origin))
        {
            return context.PlaceOn(origin, PlacementAction.Start, $"no other node could run it; starting on {origin} again");
        }

        return WithoutNode(context);
    }

    private static ServicePlan WithoutNode(ServiceContext context)
    {
        ServiceRecord record = context.Record;
        if (context.State.Displacement.AwaitNode(context) is { } displacing)
        {
            return displacing;
        }

        if (context.AwaitRoom(context.LeaveDown) is { } waiting)
        {
            return waiting with { IsReasonShown = true, IsDormant = false };
        }

        (ResultCode result, string reason) = NoNodeReason.Of(context);
        return record.Journey is not null ? context.GiveUp(result, reason) with { HasNoNode = true } : context.LeaveDown(reason) with
        {
            HasNoNode = true,
            IsReasonShown = (NodeRequirements.AppliesTo(context.Definition) || NoNodeReason.LacksRoom(context) || record.Bans is not null)
                && record.StartFailures == 0,
            IsDormant = ClonePlanner.IsDormant(context),
        };
    }

    /// <summary>If other services must leave or arrive first, each of their transitions causes a new plan.</summary>
    private static ServicePlan WithGroup(ServiceContext context, NodeName node, PlacementAction action)
    {
        string score = ReasonText.Text(context.ScoreOf(node));
        string note = context.Groups.NoteOf(context.Record.Name) is { } text ? $"; {text}" : "";
        return context.CanTake(node)
            ? context.PlaceOn(node, action, $"starting on {node} ({score}) to satisfy placement constraints{note}")
            : context.LeaveDown($"waiting to start on {node}: {context.ObjectionTo(node)}{note}") with { AwaitedNode = node };
    }
}
