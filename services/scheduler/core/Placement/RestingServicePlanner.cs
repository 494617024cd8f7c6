using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>Decides whether and where a service without a live owner starts.</summary>
internal static class RestingServicePlanner
{
    /// <summary>It runs nowhere: may it start now, and if so, where?</summary>
    public static ServicePlan AtRest(Case @case) => Resting(@case) ?? Placed(@case, PlacementAction.Start);

    /// <summary>The plan for what stays at rest; null for what may start now.</summary>
    public static ServicePlan? Resting(Case @case)
    {
        ServiceRecord record = @case.Record;
        bool nodesChanged = @case.Cause is PlacementEvent.NodeChanged or PlacementEvent.QuorumFormed;
        return record switch
        {
            { IsRetryingStop: true } => @case.LeaveAlone("its stop failed and is being repeated"),
            { IsFlapping: true, Journey.RequestIds.IsEmpty: true } when @case.MustRest
                && Promotion.FoundPromoted(@case.Board, @case.Definition).Length == 0 => @case.LeaveAlone(Flapping.Reason(record)),
            { State: ServiceState.Failed } => @case.LeaveAlone("the service has failed; disable it to clear the failure"),
            { State: ServiceState.Disabled, Journey: null, IsRemoved: false } => @case.LeaveAlone("it is disabled"),
            { Journey: null } when (!record.WasEvaluated || record.IsRemoved) && !@case.Definition.IsAutostart =>
                @case.With(PlacementAction.MarkDisabled, null, "autostart is off and it never ran"),
            { Journey: null, AwaitsOperator: true } => @case.LeaveAlone("stopped by an operator until it is enabled"),
            { Journey: null, AwaitsTransition: true } when !nodesChanged => @case.LeaveAlone("stopped by an operator until the next node transition"),
            _ when IncompleteServices.Describe(@case.Definition) is { } incomplete && !IncompleteServices.IsInUse(record) =>
                record.Journey is null ? @case.LeaveAlone(incomplete) : @case.GaveUp(ResultCode.Invalid, incomplete),
            // Named by one it is tied to, it need not wait less: two that nobody can start would wake each other for ever (rule S13).
            { Journey: null } when @case.IsAskedAgain && @case.MustRest =>
                @case.LeaveAlone(record.OwedSearch?.Obstacle ?? "the last start did not succeed on any node; retrying later"),
            { Hold: { } hold } when !@case.Board.IsVoid(record, hold) && !IsOnlineAs(@case.Board, hold) =>
                @case.With(PlacementAction.AwaitFencing, null, $"it may still run on {hold.Node}, which is not fenced yet"),
            _ => null,
        };
    }

    private static bool IsOnlineAs(Board board, Hold hold) => board.Situation.Membership.OnlineIncarnation(hold.Node) == hold.Incarnation;

    /// <summary>The available node to try first. A failed primary returns only if no instance has a higher score.</summary>
    public static NodeName? RequestedNode(Case @case) =>
        @case.Record.Journey is { Target: { } target } journey && @case.Membership.IsAvailable(target)
        && (journey.Intent != Intent.Recover || Promotion.WhyBehind(@case.Board, @case.Definition, target) is null) ? target : null;

    public static ServicePlan Placed(Case @case, PlacementAction action) =>
        Promotion.Annotate(@case, Choose(@case, action)) with
        {
            IsChangedSinceLastRun = @case.Change is { Up.IsEmpty: false },
            IsDiverted = @case.Board.Layout?.IsDiverted(@case.Record.Name) == true,
        };

    private static ServicePlan Choose(Case @case, PlacementAction action)
    {
        ServiceRecord record = @case.Record;
        Journey? journey = record.Journey;
        if (@case.WaitsFor() is { } needed)
        {
            string missing = $"it needs {needed}, which is not started{@case.Board.Aside(needed)}";
            return journey is null || (@case.LayoutNode is not null && (journey.Intent != Intent.Start || @case.LendsPriority))
                ? @case.LeaveAlone(missing, null) with { AwaitedService = needed }
                : @case.GaveUp(ResultCode.Depend, missing);
        }

        if (@case.Board.StillHeld(@case.Record, @case.Definition) is { } held)
        {
            return journey is null or { RequestIds.IsEmpty: true } ? @case.LeaveAlone(held, null) : @case.GaveUp(ResultCode.Again, held);
        }

        if ((CloneOrder.ReasonToWait(@case) ?? Promotion.ReasonToAwaitAdoption(@case)) is { } wait)
        {
            return @case.LeaveAlone(wait, null) with { IsReasonShown = true, IsDormant = false };
        }

        if (@case.Arrangements.TryGet(record.Name, out NodeName? arranged) && Arranged(@case, arranged, action) is { } plan)
        {
            return plan;
        }

        if (RequestedNode(@case) is { } target && @case.CanTake(target))
        {
            return @case.PutOn(target, action, $"{target} is the requested node ({Planner.Text(@case.ScoreOf(target))})");
        }

        if (@case.Choose(above: Score.Illegal) is { } node)
        {
            string score = Planner.Text(@case.ScoreOf(node));
            return @case.PutOn(node, action, action == PlacementAction.TakeOver
                ? $"taking over from {record.Owner}, which is down, on {node} ({score})"
                : $"starting on {node} ({score})");
        }

        if (journey is { Origin: { } origin } && @case.CanReturnTo(origin))
        {
            return @case.PutOn(origin, PlacementAction.Start, $"no other node could run it; starting on {origin} again");
        }

        return WithoutNode(@case);
    }

    private static ServicePlan WithoutNode(Case @case)
    {
        ServiceRecord record = @case.Record;
        if (@case.Board.Layout is null && @case.Board.FindDisplaceable(@case) is { } victim)
        {
            @case.Board.Displaced[victim] = record.Name;
            return @case.LeaveAlone($"it is exclusive and waits until {victim.Name}, of a lower priority, has left {victim.Owner}", null)
                with { AwaitedNode = victim.Owner };
        }

        if (@case.AwaitRoom(reason => @case.LeaveAlone(reason, null)) is { } waiting)
        {
            return waiting with { IsReasonShown = true, IsDormant = false };
        }

        (ResultCode result, string reason) = @case.WhyNobody();
        return record.Journey is not null ? @case.GaveUp(result, reason) with { HasNoNode = true } : @case.LeaveAlone(reason, null) with
        {
            HasNoNode = true,
            IsReasonShown = (NodeRequirements.AppliesTo(@case.Definition) || @case.LacksRoom || record.Bans is not null)
                && record.StartFailures == 0,
            IsDormant = ClonePlanner.IsDormant(@case),
        };
    }

    /// <summary>What the arrangement says of a service that looks for a place; null where the usual rules say it.</summary>
    private static ServicePlan? Arranged(Case @case, NodeName? place, PlacementAction action)
    {
        if (place is not { } node)
        {
            return null;
        }

        string note = @case.Arrangements.NoteOf(@case.Record.Name) is { Length: > 0 } said ? $"; {said}" : "";
        return @case.CanTake(node)
            ? @case.PutOn(node, action, $"starting on {node} ({Planner.Text(@case.ScoreOf(node))}) to satisfy placement constraints{note}")
            // Others have to leave or arrive first; each that has done so asks for this again.
            : @case.LeaveAlone($"waiting to start on {node}: {@case.Scores.First(score => score.Node == node).Objection}{note}", null)
                with { AwaitedNode = node };
    }
}
