using Quorate.Contracts;
using Quorate.Model.Clones;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>Decides when a primary that runs must give up its role. It keeps the role while no other instance can take it.</summary>
internal static class PrimaryPlanner
{
    /// <summary>An operator clears a failed role by disabling and enabling it. That must not end a primary which it will adopt.</summary>
    private static readonly TimeSpan EnableTimeMax = TimeSpan.FromMinutes(5);

    /// <summary>Null for any other service, and if the usual rules apply.</summary>
    public static ServicePlan? Plan(Case @case, NodeName owner) => @case.Definition.InClone switch
    {
        null => null,
        { IsRole: false } member => PlanInstance(@case, member, owner),
        _ when @case.Membership.IsDrained(owner) => MigrationRetry.MayRestart(owner, @case.Membership) ? null : Drained(@case, owner),
        _ => Withdrawn(@case, owner) ?? ForFollowers(@case, owner),
    };

    /// <summary>A switchover ahead of the planned stop of the primary's instance; null if the role is just demoted.</summary>
    public static ServicePlan? AheadOf(Case @case, ServiceRecord stopping)
    {
        if (@case.Definition.InClone is not { IsRole: true } role || @case.Record.Owner is not { } owner
            || stopping.Name != CloneMember.InstanceOf(role.Name, owner)
            || stopping is not { State: ServiceState.Stopping, StoppedFor: null }
            || @case.Membership is { IsMaintenance: true } or { IsLocked: true })
        {
            return null;
        }

        bool returns = stopping.Journey?.Intent == Intent.Restart;
        return Others(@case, owner, node => !returns ? null
                : Promotion.WhyBehind(@case.Board, @case.Definition, node) ?? OptionalMoves.LosesFollower(@case, owner, node))
            .Choose(Score.Illegal) is { } successor
            ? @case.Moved(successor, $"{stopping.Name} is about to stop; switching over to {successor}")
            : null;
    }

    private static ServicePlan? PlanInstance(Case @case, CloneMember member, NodeName owner)
    {
        Board board = @case.Board;

        // The primary's followers may need any clone on the node.
        if (@case.Membership.IsDrained(owner) && !MigrationRetry.MayRestart(owner, @case.Membership)
            && board.Situation.Services.FirstOrDefault(other => other is { Name.Type: CloneMember.RoleType, State: ServiceState.Started }
                && other.Owner == owner && board.MayRun(other)) is { } primary)
        {
            return @case.LeaveBusy($"{owner} is drained; {primary.Name} leaves first");
        }

        return Promotion.IsFoundPromoted(board, @case.Definition, owner)
            && board.Situation.Configuration.FindService(CloneMember.RoleOf(member.Name)) is { } role
            && board.Find(role.Name) is { IsFrozen: false, Owner: null, LastOwner: not null } record
            && ((record.IsSwitchedOff && (board.Situation.Now - record.Since).Duration() > EnableTimeMax)
                || NodeRequirements.BreaksRule(board, role, owner)
                || !FailoverDomainScore.Allows(FailoverDomainScore.DomainOf(role, board.Situation.Configuration), owner))
            ? @case.With(PlacementAction.Replace, null, $"it is promoted, but {role.Name} may not run on {owner}; restarting it")
            : null;
    }

    /// <summary>With a successor, the primary leaves like any service.</summary>
    private static ServicePlan? Drained(Case @case, NodeName owner) =>
        @case.Excluding(node => Promotion.WhyFarBehind(@case, node)) is var others && others.Choose(Score.Illegal) is null
            ? Stays(others, $"{owner} is drained") : null;

    /// <summary>An adopted primary may never have had a score, and one that has failed is recovered.</summary>
    private static ServicePlan? Withdrawn(Case @case, NodeName owner)
    {
        if (@case.Board.Situation.Attributes is null || Promotion.HasFailed(@case.Board, @case.Definition, owner)
            || Promotion.IsFoundPromoted(@case.Board, @case.Definition, owner)
            || (Promotion.ScoreOf(@case.Board, @case.Definition, owner) is { } score ? score >= 0 : @case.Record.ElectedWith is null))
        {
            return null;
        }

        string reason = $"its agent has withdrawn the promotion score of {owner}";
        Case others = Others(@case, owner, node => OptionalMoves.HasFailed(@case, node));
        return others.Choose(Score.Illegal) is { } successor
            ? @case.Moved(successor, $"{reason}; moving to {successor}") : Stays(others, reason);
    }

    private static ServicePlan? ForFollowers(Case @case, NodeName owner)
    {
        SortedSet<ServiceName> barred = Followers.BarredOn(@case.Board, @case.Definition, owner);
        return barred.Count > 0 && Others(@case, owner, node => OptionalMoves.HasFailed(@case, node)
                ?? Promotion.WhyFarBehind(@case, node) ?? (Followers.BarredOn(@case.Board, @case.Definition, node).IsProperSubsetOf(barred)
                    ? null : "no more followers can run there"))
            .Choose(Score.Illegal, isLastResort: false) is { } successor
            ? @case.Moved(successor, $"its follower {string.Join(", ", barred)} cannot run on {owner}; moving to {successor}")
                with { MustLeave = false }
            : null;
    }

    private static Case Others(Case @case, NodeName owner, Func<NodeName, string?> objection) =>
        @case.Excluding(node => node == owner ? "it is leaving this node" : objection(node));

    private static ServicePlan Stays(Case @case, string cause)
    {
        string reason = $"{cause}, but it stays, because no other instance can be promoted"
            + (@case.Objections() is { Length: > 0 } objections ? $": {objections}" : "");
        return @case.LeaveBusy(reason) with { NoSuccessor = reason };
    }
}
