using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.Rules;

namespace Quorate.Scheduler.Core.Placement.State;

/// <summary>Applies the <see cref="NodeFilters"/> and <see cref="NodeScorers"/> to choose the node for one service.</summary>
internal static class NodeChoice
{
    /// <summary>The failover domain's score and the first objection for each configured node.</summary>
    public static ImmutableArray<NodeScore> ScoreAll(PlacementState state, ServiceRecord record, ServiceDefinition definition)
    {
        ImmutableArray<Score> scores = state.Index.DomainScoresOf(definition, record);
        ImmutableArray<NodeFilter> filters = NodeFilters.For(state, record, definition);
        Func<int, string?>? unassigned = state.Correction?.ObjectionsTo(record.Name);
        ImmutableArray<NodeScore>.Builder all = ImmutableArray.CreateBuilder<NodeScore>(scores.Length);
        for (int index = 0; index < scores.Length; index++)
        {
            string? objection = scores[index] == Score.Illegal ? null
                : filters.Objection(new(state, record, definition, index)) ?? unassigned?.Invoke(index);
            all.Add(new NodeScore(state.Nodes[index].Name, scores[index], objection));
        }

        return all.MoveToImmutable();
    }

    /// <summary>The best node that can take the service; null if there is none.</summary>
    /// <param name="above">Nodes with this score or a lower one are not considered.</param>
    /// <param name="isLastResort">False leaves out unhealthy nodes.</param>
    public static NodeName? BestNode(this ServiceContext context, Score above = Score.Illegal, bool isLastResort = true)
    {
        int chosen = -1;
        for (int index = 0; index < context.Scores.Length; index++)
        {
            NodeScore candidate = context.Scores[index];
            if (candidate.Score > above && candidate.Objection is null && (isLastResort || context.Membership.IsAvailable(candidate.Node))
                && (chosen < 0 || NodeScorers.IsBetter(context, index, chosen)))
            {
                chosen = index;
            }
        }

        return chosen < 0 ? null : context.Scores[chosen].Node;
    }

    /// <summary>Illegal for a node that is not configured.</summary>
    public static Score ScoreOf(this ServiceContext context, NodeName node) => Find(context, node).Score;

    public static string? ObjectionTo(this ServiceContext context, NodeName node) => Find(context, node).Objection;

    public static bool CanTake(this ServiceContext context, NodeName node) =>
        Find(context, node) is { Score: > Score.Illegal, Objection: null };

    /// <summary>True if the failover domain and all filters but the placement constraints allow the node.</summary>
    public static bool FitsWithoutConstraints(this ServiceContext context, int index) =>
        index >= 0 && context.Scores[index].Score > Score.Illegal
        && NodeFilters.WithoutConstraints.Objection(new(context.State, context.Record, context.Definition, index)) is null;

    /// <summary>True if the service may start on the node that it has left. As in rgmanager, the failover domain is ignored.</summary>
    public static bool CanReturnTo(this ServiceContext context, NodeName origin) =>
        context.State.IndexOf(origin) is >= 0 and int index && context.Membership.CanStartOn(origin)
        && context.State.Correction?.ObjectionsTo(context.Record.Name)?.Invoke(index) is null
        && NodeFilters.ForReturn.Objection(new(context.State, context.Record, context.Definition, index)) is null;

    /// <summary>True if one of the <see cref="ServiceContext.Newcomers"/> scores above the owner.</summary>
    public static bool HasBetterNewcomer(this ServiceContext context, Score present) =>
        context.Newcomers.Any(node => context.ScoreOf(node) > present);

    /// <summary>A copy with further objections to the nodes that can take the service.</summary>
    public static ServiceContext Excluding(this ServiceContext context, Func<NodeName, string?> objection) => context with
    {
        Scores = [.. context.Scores.Select(score =>
            score is { Objection: null, Score: > Score.Illegal } ? score with { Objection = objection(score.Node) } : score)],
    };

    private static NodeScore Find(ServiceContext context, NodeName node) =>
        context.State.IndexOf(node) is >= 0 and int index ? context.Scores[index] : new(node, Score.Illegal, null);
}
