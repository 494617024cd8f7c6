using Quorate.Contracts;
using Quorate.Model.Clones;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.Reasons;
using Quorate.Scheduler.Core.Placement.Rules;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Clones;

/// <summary>Decides when a primary that runs must give up its role. It keeps the role while no other instance can take it.</summary>
internal static class PrimaryPlanner
{
    /// <summary>An operator clears a failed role by disabling and enabling it. That must not end a primary which it will adopt.</summary>
    private static readonly TimeSpan EnableTimeMax = TimeSpan.FromMinutes(5);

    /// <summary>Null for any other service, and if the usual rules apply.</summary>
    public static ServicePlan? Plan(ServiceContext context, NodeName owner) => context.Definition.InClone switch
    {
        null => null,
        { IsRole: false } member => PlanInstance(context, member, owner),
        _ when context.Membership.IsDrained(owner) => MigrationRetry.MayRestart(owner, context.Membership) ? null : Drained(context, owner),
        _ => Withdrawn(context, owner) ?? ForFollowers(context, owner),
    };

    /// <summary>A switchover ahead of the planned stop of the primary's instance; null if the role is just demoted.</summary>
    public static ServicePlan? AheadOf(ServiceContext context, ServiceRecord stopping)
    {
        if (context.Definition.InClone is not { IsRole: true } role || context.Record.Owner is not { } owner
            || stopping.Name != CloneMember.InstanceOf(role.Name, owner)
            || stopping is not { State: ServiceState.Stopping, StoppedFor: null }
            || context.Membership is { IsMaintenance: true } or { IsLocked: true })
        {
            return null;
        }

        bool returns = stopping.Journey?.Intent == Intent.Restart;
        return Others(context, owner, node => !returns ? null
                : Promotion.WhyBehind(context.State, context.Definition, node) ?? OptionalMoves.LosesFollower(context, owner, node))
            .BestNode() is { } successor
            ? context.MoveTo(successor, $"{stopping.Name} is about to stop; switching over to {successor}")
            : null;
    }

    private static ServicePlan? PlanInstance(ServiceContext context, CloneMember member, NodeName owner)
    {
        PlacementState state = context.State;

        // The primary's followers may need any clone on the node.
        if (context.Membership.IsDrained(owner) && !MigrationRetry.MayRestart(owner, context.Membership)
            && state.Situation.Services.FirstOrDefault(other => other is { Name.Type: CloneMember.RoleType, State: ServiceState.Started }
                && other.Owner == owner && state.MayRun(other)) is { } primary)
        {
            return context.Postpone($"{owner} is drained; {primary.Name} leaves first");
        }

        return Promotion.IsFoundPromoted(state, context.Definition, owner)
            && state.Configuration.FindService(CloneMember.RoleOf(member.Name)) is { } role
            && state.Find(role.Name) is { IsFrozen: false, Owner: null, LastOwner: not null } record
            && ((record.IsSwitchedOff && (state.Situation.Now - record.Since).Duration() > EnableTimeMax)
                || NodeRequirements.BreaksRule(state, role, owner)
                || !FailoverDomainScore.Allows(state.Configuration, role, owner))
            ? context.Plan(PlacementAction.Replace, null, $"it is promoted, but {role.Name} may not run on {owner}; restarting it")
            : null;
    }

    /// <summary>With a successor, the primary leaves like any service.</summary>
    private static ServicePlan? Drained(ServiceContext context, NodeName owner) =>
        context.Excluding(node => Promotion.WhyFarBehind(context, node)) is var others && others.BestNode() is null
            ? Stays(others, $"{owner} is drained") : null;

    /// <summary>An adopted primary may never have had a score, and one that has failed is recovered.</summary>
    private static ServicePlan? Withdrawn(ServiceContext context, NodeName owner)
    {
        if (context.State.Situation.Attributes is null || Promotion.HasFailed(context.State, context.Definition, owner)
            || Promotion.IsFoundPromoted(context.State, context.Definition, owner)
            || (Promotion.ScoreOf(context.State, context.Definition, owner) is { } score ? score >= 0 : context.Record.ElectedWith is null))
        {
            return null;
        }

        string reason = $"its agent has withdrawn the promotion score of {owner}";
        ServiceContext others = Others(context, owner, node => OptionalMoves.HasFailed(context, node));
        return others.BestNode() is { } successor
            ? context.MoveTo(successor, $"{reason}; moving to {successor}") : Stays(others, reason);
    }

    private static ServicePlan? ForFollowers(ServiceContext context, NodeName owner)
    {
        SortedSet<ServiceName> barred = Followers.BarredOn(context.State, context.Definition, owner);
        return barred.Count > 0 && Others(context, owner, node => OptionalMoves.HasFailed(context, node)
                ?? Promotion.WhyFarBehind(context, node)
                ?? (Followers.BarredOn(context.State, context.Definition, node).IsProperSubsetOf(barred)
                    ? null : "no more followers can run there"))
            .BestNode(isLastResort: false) is { } successor
            ? context.MoveTo(successor, $"its follower {string.Join(", ", barred)} cannot run on {owner}; moving to {successor}")
                with { MustLeave = false }
            : null;
    }

    private static ServiceContext Others(ServiceContext context, NodeName owner, Func<NodeName, string?> objection) =>
        context.Excluding(node => node == owner ? "it is leaving this node" : objection(node));

    private static ServicePlan Stays(ServiceContext context, string cause)
    {
        string reason = $"{cause}, but it stays, because no other instance can be promoted"
            + (context.Scores.Objections() is { Length: > 0 } objections ? $": {objections}" : "");
        return context.Postpone(reason) with { NoSuccessor = reason };
    }
}
