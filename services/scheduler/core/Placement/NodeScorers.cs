using System.Collections.Immutable;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>Returns the penalty of the node at an index of <see cref="Case.Scores"/>. Lower is better.</summary>
internal delegate int NodeScorer(Case @case, int index);

/// <summary>Ranks the nodes that pass the <see cref="NodeFilters"/>. A scorer only breaks the ties of those before it.</summary>
internal static class NodeScorers
{
    private static readonly ImmutableArray<NodeScorer> All =
    [
        Health,
        Followers,
        PromotionScore,
        Preference,
        FailoverDomain,
        Rank,
        Load,
        ConfiguredOrder,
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

    public static int Preference(Case @case, int index) => Preferences.Unmet(@case.Board, @case.Definition, @case.Scores[index].Node)
        + (NodeRequirements.Objection(@case.Board, @case.Definition.PreferWhere, @case.Scores[index].Node) is null ? 0 : 1);

    public static int FailoverDomain(Case @case, int index) => Score.Best - @case.Scores[index].Score;

    public static int Load(Case @case, int index) => @case.Board.ServicesOn(index);

    private static int Rank(Case @case, int index) => FailoverDomainScore.RankOf(
        @case.Scores[index].Node, @case.Definition, FailoverDomainScore.DomainOf(@case.Definition, @case.Board.Situation.Configuration));

    private static int Health(Case @case, int index) => @case.Membership.IsAvailable(@case.Scores[index].Node) ? 0 : 1;

    private static int Followers(Case @case, int index) =>
        @case.Definition.InClone is { IsRole: true }
            ? Promotion.BarredFollowers(@case.Board, @case.Definition, @case.Scores[index].Node) : 0;

    private static int PromotionScore(Case @case, int index) =>
        @case.Definition.InClone is { IsRole: true } ? -Promotion.ScoreOf(@case.Board, @case.Definition, @case.Scores[index].Node) ?? 0 : 0;

    private static int ConfiguredOrder(Case @case, int index) => index;
}
