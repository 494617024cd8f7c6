using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>Returns the penalty of the node at an index of <see cref="Case.Scores"/>. Lower is better.</summary>
internal delegate int NodeScorer(Case @case, int index);

/// <summary>Ranks the nodes that pass the <see cref="NodeFilters"/>. A scorer only breaks the ties of those before it.</summary>
/// <remarks>Of nodes that tie in all, the first in the configuration wins.</remarks>
internal static class NodeScorers
{
    private static readonly ImmutableArray<NodeScorer> All =
    [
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

    public static bool IsBetter(Case @case, int index, int other)
    {
        foreach (NodeScorer scorer in All)
        {
            if (scorer(@case, index).CompareTo(scorer(@case, other)) is not 0 and int order)
            {
                return order < 0;
            }
        }

        return false;
    }

    /// <summary>All penalties of a node, for services that are placed together.</summary>
    public static Penalties Of(Case @case, int index)
    {
        Penalties penalties = default;
        for (int scorer = 0; scorer < All.Length; scorer++)
        {
            penalties[scorer] = All[scorer](@case, index);
        }

        return penalties;
    }

    public static int UnmetPreferences(Board board, ServiceDefinition definition, NodeName node) =>
        Preferences.Unmet(board, definition, node) + (NodeRequirements.Objection(board, definition.PreferWhere, node) is null ? 0 : 1);

    private static int Preference(Case @case, int index) => UnmetPreferences(@case.Board, @case.Definition, @case.Scores[index].Node);

    private static int FailoverDomain(Case @case, int index) => Score.Best - @case.Scores[index].Score;

    private static int Fullness(Case @case, int index) => @case.Board.Room?.Fullness(@case.Definition, @case.Record, index) ?? 0;

    private static int Load(Case @case, int index) => @case.Board.ServicesOn(index);

    private static int Rank(Case @case, int index) => FailoverDomainScore.RankOf(
        @case.Scores[index].Node, @case.Definition, FailoverDomainScore.DomainOf(@case.Definition, @case.Board.Situation.Configuration));

    private static int Health(Case @case, int index) => @case.Membership.IsAvailable(@case.Scores[index].Node) ? 0 : 1;

    private static int RecentFailure(Case @case, int index) => DefaultRestartLimit.Avoids(@case, @case.Scores[index].Node) ? 1 : 0;

    private static int BarredFollowers(Case @case, int index) =>
        @case.Definition.InClone is { IsRole: true }
            ? Followers.BarredOn(@case.Board, @case.Definition, @case.Scores[index].Node).Count
            : @case.Company is { } company ? @case.Board.Room?.Unfit(company, @case.Scores[index].Node).Count ?? 0 : 0;

    private static int Ranking(Case @case, int index) => Rankings.Penalty(@case.Board, @case.Definition, @case.Scores[index].Node);

    private static int PromotionScore(Case @case, int index) =>
        @case.Definition.InClone is { IsRole: true } ? -Promotion.ScoreOf(@case.Board, @case.Definition, @case.Scores[index].Node) ?? 0 : 0;

    private static int LastPrimary(Case @case, int index) =>
        @case.Definition.InClone is { IsRole: true } && @case.Record.LastOwner != @case.Scores[index].Node ? 1 : 0;
}
