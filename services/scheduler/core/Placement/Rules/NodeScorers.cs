using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.Clones;
using Quorate.Scheduler.Core.Placement.Constraints;
using Quorate.Scheduler.Core.Placement.State;
using Quorate.Scheduler.Core.Standbys;

namespace Quorate.Scheduler.Core.Placement.Rules;

/// <summary>Returns the penalty of the node at an index of <see cref="ServiceContext.Scores"/>. Lower is better.</summary>
internal delegate int NodeScorer(ServiceContext context, int index);

/// <summary>Ranks the nodes that pass the <see cref="NodeFilters"/>. A scorer only breaks the ties of those before it.</summary>
/// <remarks>Of nodes that tie in all, the first in the configuration wins.</remarks>
internal static class NodeScorers
{
    private static readonly ImmutableArray<NodeScorer> All =
    [
        Verification,
        Health,
        RecentFailure,
        BarredFollowers,
        PromotionScore,
        Ranking,
        Preference,
        FailoverDomain,
        Rank,
        LastPrimary,
        Fullness,
        Load,
    ];

    public static bool IsBetter(ServiceContext context, int index, int other)
    {
        foreach (NodeScorer scorer in All)
        {
            if (scorer(context, index).CompareTo(scorer(context, other)) is not 0 and int order)
            {
                return order < 0;
            }
        }

        return false;
    }

    public static bool DifferOnlyInLoad(ServiceContext context, int index, int other) =>
        index == other || All.SkipLast(1).All(scorer => scorer(context, index) == scorer(context, other));

    /// <summary>All penalties of a node, for services that are placed together.</summary>
    public static Penalties Of(ServiceContext context, int index)
    {
        Penalties penalties = default;
        for (int scorer = 0; scorer < All.Length; scorer++)
        {
            penalties[scorer] = All[scorer](context, index);
        }

        return penalties;
    }

    public static int UnmetPreferences(PlacementState state, ServiceDefinition definition, NodeName node) =>
        Preferences.Unmet(state, definition, node) + (NodeRequirements.Objection(state, definition.PreferWhere, node) is null ? 0 : 1);

    private static int Preference(ServiceContext context, int index) =>
        UnmetPreferences(context.State, context.Definition, context.Scores[index].Node);

    private static int FailoverDomain(ServiceContext context, int index) => Score.Best - context.Scores[index].Score;

    private static int Fullness(ServiceContext context, int index) =>
        context.State.Capacity?.Fullness(context.Definition, context.Record, index) ?? 0;

    private static int Load(ServiceContext context, int index) => context.State.Occupancy.ServicesOn(index);

    private static int Rank(ServiceContext context, int index) => FailoverDomainScore.RankOf(
        context.Scores[index].Node, context.Definition, FailoverDomainScore.DomainOf(context.Definition, context.Configuration));

    private static int Health(ServiceContext context, int index) => context.Membership.IsAvailable(context.Scores[index].Node) ? 0 : 1;

    private static int Verification(ServiceContext context, int index) =>
        FailedVerifications.ReasonOn(context.Record, context.Scores[index].Node) is null ? 0 : 1;

    private static int RecentFailure(ServiceContext context, int index) =>
        DefaultRestartLimit.Avoids(context, context.Scores[index].Node)
        || FailbackDelay.FlappingOwner(context) == context.Scores[index].Node ? 1 : 0;

    private static int BarredFollowers(ServiceContext context, int index) =>
        context.Definition.InClone is { IsRole: true }
            ? Followers.BarredOn(context.State, context.Definition, context.Scores[index].Node).Count
            : context.WithFollowers is { } together ? context.State.Capacity?.Unfit(together, context.Scores[index].Node).Count ?? 0 : 0;

    private static int Ranking(ServiceContext context, int index) =>
        Rankings.Penalty(context.State, context.Definition, context.Scores[index].Node);

    private static int PromotionScore(ServiceContext context, int index) =>
        context.Definition.InClone is { IsRole: true }
            ? -Promotion.ScoreOf(context.State, context.Definition, context.Scores[index].Node) ?? 0 : 0;

    private static int LastPrimary(ServiceContext context, int index) =>
        context.Definition.InClone is { IsRole: true } && context.Record.LastOwner != context.Scores[index].Node ? 1 : 0;
}
