using Quorate.Contracts;
using Quorate.Model.Clones;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>Plans by <c>move_where</c>. A primary is also ranked by the rules of its followers.</summary>
internal static class Rankings
{
    /// <summary>For each rule, the number of nodes that it ranks above this one.</summary>
    public static int Penalty(Board board, ServiceDefinition definition, NodeName node) => !Applies(definition) ? 0
        : RulesOf(board, definition).Sum(rule => board.Nodes.Count(other =>
            rule.MeritOf(name => board.Attribute(other.Name, name)) > rule.MeritOf(name => board.Attribute(node, name))));

    /// <summary>Moves a running service to a better node; null if there is none.</summary>
    /// <param name="case">With the objections of <see cref="OptionalMoves"/>.</param>
    /// <param name="owner">Where it runs.</param>
    public static ServicePlan? Plan(Case @case, NodeName owner)
    {
        Board board = @case.Board;
        if (Penalty(board, @case.Definition, owner) is not (> 0 and var penalty))
        {
            return null;
        }

        List<NodeRanking> rules = [.. RulesOf(board, @case.Definition)];
        string[] names = [.. rules.SelectMany(rule => rule.Names)];
        Case better = @case.Excluding(node => Penalty(board, @case.Definition, node) >= penalty ? "move_where ranks it no higher" : null);
        if (AttributeSources.AreRestarting(board, names, owner) || NodeRequirements.AwaitsNewClone(board, owner)
            || better.Choose(Score.Illegal, isLastResort: false) is not { } target)
        {
            return null;
        }

        // If a gateway fails, the other nodes notice that with their next check too.
        DateTimeOffset since = @case.Record.OutrankedSince ?? board.Situation.Now;
        string reason = $"\"{string.Join("\" and \"", rules.Select(rule => rule.Text).Distinct())}\" ranks {target} above {owner}";
        return (board.Situation.Now - since).Duration() >= AttributeSources.RefreshTime(board, names, owner)
            ? @case.Moved(target, $"{reason}; moving there", mustLeave: false)
            : @case.LeaveBusy($"{reason}; it moves if the next checks confirm that") with { OutrankedSince = since };
    }

    public static bool Applies(ServiceDefinition definition) => definition is { MoveWhere: not null } or { InClone.IsRole: true };

    private static IEnumerable<NodeRanking> RulesOf(Board board, ServiceDefinition definition) => Followers.Of(board, definition)
        .Select(follower => follower.Definition.MoveWhere).Prepend(definition.MoveWhere).OfType<NodeRanking>();
}
