using Quorate.Contracts;
using Quorate.Model.Clones;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.Clones;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Rules;

/// <summary>Plans by <c>move_where</c>. A primary is also ranked by the rules of its followers.</summary>
internal static class Rankings
{
    /// <summary>For each rule, the number of nodes that it ranks above this one.</summary>
    public static int Penalty(PlacementState state, ServiceDefinition definition, NodeName node) => !Applies(definition) ? 0
        : RulesOf(state, definition).Sum(rule => state.Nodes.Count(other =>
            rule.MeritOf(name => state.Attribute(other.Name, name)) > rule.MeritOf(name => state.Attribute(node, name))));

    /// <summary>Moves a running service to a better node; null if there is none.</summary>
    /// <param name="context">With the objections of <see cref="OptionalMoves"/>.</param>
    /// <param name="owner">Where it runs.</param>
    public static ServicePlan? Plan(ServiceContext context, NodeName owner)
    {
        PlacementState state = context.State;
        if (Penalty(state, context.Definition, owner) is not (> 0 and var penalty))
        {
            return null;
        }

        List<NodeRanking> rules = [.. RulesOf(state, context.Definition)];
        string[] names = [.. rules.SelectMany(rule => rule.Names)];
        ServiceContext better = context.Excluding(node =>
            Penalty(state, context.Definition, node) >= penalty ? "move_where ranks it no higher" : null);
        if (AttributeSources.AreRestarting(state, names, owner) || NodeRequirements.AwaitsNewClone(state, owner)
            || better.BestNode(isLastResort: false) is not { } target)
        {
            return null;
        }

        // If a gateway fails, the other nodes notice that with their next check too.
        DateTimeOffset since = context.Record.OutrankedSince ?? state.Situation.Now;
        string reason = $"\"{string.Join("\" and \"", rules.Select(rule => rule.Text).Distinct())}\" ranks {target} above {owner}";
        return (state.Situation.Now - since).Duration() >= AttributeSources.RefreshTime(state, names, owner)
            ? context.MoveTo(target, $"{reason}; moving there", mustLeave: false)
            : context.Postpone($"{reason}; it moves if the next checks confirm that") with { OutrankedSince = since };
    }

    public static bool Applies(ServiceDefinition definition) => definition is { MoveWhere: not null } or { InClone.IsRole: true };

    private static IEnumerable<NodeRanking> RulesOf(PlacementState state, ServiceDefinition definition) => Followers.Of(state, definition)
        .Select(follower => follower.Definition.MoveWhere).Prepend(definition.MoveWhere).OfType<NodeRanking>();
}
