using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Diagnostics;
using Quorate.Scheduler.Core.Placement;
using Quorate.Scheduler.Core.Placement.Constraints;
using Quorate.Scheduler.Core.Placement.Rules;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core;

/// <summary>Keeps a guest running when a migration that no operator asked for fails, and tries the other nodes.</summary>
/// <remarks>The usual cause, such as a missing SSH key, affects all guests. Restarting them is the operator's decision.</remarks>
internal static class MigrationRetry
{
    private const string Shutdown = "shutdown";

    /// <summary>True if the owner is drained, is being evacuated, or is outside the guest's restricted domain.</summary>
    public static bool ShouldLeave(
        NodeName owner, ServiceDefinition? guest, ClusterConfiguration configuration, MembershipView membership) =>
        guest is not null && (membership.IsDrained(owner) || membership.IsEvacuating(owner)
            || !FailoverDomainScore.Allows(configuration, guest, owner));

    /// <summary>True if a guest that cannot migrate may be stopped on its owner.</summary>
    public static bool MayRestart(NodeName owner, MembershipView membership) =>
        membership.IsHandingOver(owner) || membership.Find(owner) is { IsDrained: true, AllowsRestart: true };

    /// <summary>True if the plan's target is the only eligible node that has not failed in this round.</summary>
    public static bool IsLastTarget(Draft draft, ServicePlan plan) => !plan.Scores.Any(other =>
        other is { Score: > Score.Illegal, Objection: null } && other.Node != plan.Node && other.Node != draft.Next.Owner
        && draft.Situation.Membership.IsAvailable(other.Node) && draft.Next.FailedMigration?.Targets.Contains(other.Node) != true);

    /// <summary>Records the failure of the current migration, and returns what follows in words.</summary>
    public static string Record(Draft draft, NodeName owner, Journey migration)
    {
        FailedMigration failed = draft.Next.FailedMigration ?? new(OccasionOf(owner, draft.Situation.Membership));
        if (migration is { HasOtherTargets: true, Target: { } target })
        {
            draft.Next = draft.Next with { FailedMigration = failed with { Targets = failed.Targets.Add(target) }, RetryAt = null };
            draft.SeekPlacement();
            return failed.Rounds == 0 ? "trying another node" : Remedy(draft, owner);
        }

        draft.Next = draft.Next with
        {
            FailedMigration = failed with { Targets = [], Rounds = failed.Rounds + 1 },
            RetryAt = draft.Situation.Now + draft.Situation.Timeouts.BackOff(failed.Rounds + 1),
        };
        return Remedy(draft, owner);
    }

    /// <summary>Forgets the failures when the guest may stay, or when it has to leave on another occasion.</summary>
    public static void Expire(Draft draft)
    {
        ServiceSituation situation = draft.Situation;
        if (draft.Next is { FailedMigration: { } failed, Owner: { } owner } && (failed.Occasion != OccasionOf(owner, situation.Membership)
            || !ShouldLeave(owner, situation.Definition, situation.Configuration, situation.Membership)))
        {
            draft.Next = draft.Next with { FailedMigration = null, RetryAt = null };
        }
    }

    /// <summary>The next attempt for a guest whose migration has failed; null for any other service.</summary>
    public static ServicePlan? Plan(ServiceContext context, NodeName owner)
    {
        MembershipView membership = context.Membership;
        if (context.Record.FailedMigration is not { } failed || !Lifecycle.IsMigratory(context.Definition)
            || !ShouldLeave(owner, context.Definition, context.Configuration, membership))
        {
            return null;
        }

        if (DependencyRules.ReasonToStop(context.State, context.Record) is { } missing)
        {
            return context.Stop(missing);
        }

        bool isCurrent = failed.Occasion == OccasionOf(owner, membership);
        if (isCurrent && context.IsBackingOff && context.IsRepeated)
        {
            return context.Postpone($"its migration failed; it keeps running on {owner} until the next attempt");
        }

        NodeName? target = Without(context, isCurrent ? failed.Targets.Add(owner) : [owner]).BestNode(isLastResort: false)
            ?? Without(context, [owner]).BestNode(isLastResort: !membership.IsEvacuating(owner));
        return target is { } node ? context.PlaceOn(node, PlacementAction.Migrate, $"its last migration from {owner} failed; trying {node}")
            : MayRestart(owner, membership) ? null
            : context.Postpone($"its migration failed; it keeps running on {owner} because no other node can take it");
    }

    private static ServiceContext Without(ServiceContext context, ImmutableArray<NodeName> nodes) => context with
    {
        Scores = [.. context.Scores.Select(score => nodes.Contains(score.Node) ? score with { Score = Score.Illegal } : score)],
    };

    private static string? OccasionOf(NodeName owner, MembershipView membership) =>
        membership.IsHandingOver(owner) ? Shutdown : membership.Find(owner)?.DrainRequestId;

    private static string Remedy(Draft draft, NodeName owner) =>
        "the migration will be retried; to restart it on another node instead, run: quorate " + (draft.Situation.Membership.IsDrained(owner)
            ? $"drain {ShellWord.Of(owner)} --allow-restart"
            : $"relocate {ShellWord.Of(draft.Next.Name)}");
}
