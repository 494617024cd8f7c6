using Quorate.Contracts;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>Plans by <c>colocate="prefer"</c> and <c>colocate="avoid"</c>.</summary>
/// <remarks>
/// As with a failback, a running service moves only after a change: a node has come up, its rules were edited, or a target has started
/// after it. An operator's relocation therefore lasts, and a failed move is not repeated.
/// </remarks>
internal static class Preferences
{
    /// <summary>The number of preferences that a node does not meet. A target that runs nowhere does not count.</summary>
    public static int Unmet(Board board, ServiceDefinition definition, NodeName node) =>
        definition.Preferences.IsEmpty ? 0 : UnmetOn(board, definition, node).Count();

    /// <summary>True if a target has started after the service did, and the service's node does not meet that preference.</summary>
    /// <remarks>Always false behind a cycle of preferences, whose services could follow each other forever.</remarks>
    public static bool HasTargetMoved(Board board, ServiceRecord record) =>
        record is { State: ServiceState.Started, Owner: { } owner }
        && board.Situation.Configuration.FindService(record.Name) is { Preferences.IsEmpty: false } definition
        && board.Situation.Configuration.PreferenceDepthOf(record.Name) is not null
        && UnmetOn(board, definition, owner)
            .Any(unmet => board.Find(unmet.Target) is { State: ServiceState.Started } target && target.Since > record.Since);

    /// <summary>Moves a running service to a node that meets more preferences; null if it has no reason or no such node.</summary>
    public static ServicePlan? Plan(Case @case, NodeName owner)
    {
        int unmet = Unmet(@case.Board, @case.Definition, owner);
        if (unmet == 0)
        {
            return null;
        }

        Case better = Within(@case, unmet - 1);
        if (!(HasTargetMoved(@case.Board, @case.Record) || @case.Newcomers.Any(better.CanTake))
            || better.Choose(Score.Illegal, isLastResort: false) is null)
        {
            return null;
        }

        Case stable = FailbackDelay.WithoutUnstableNodes(better, Score.Illegal) ?? better;
        return stable.Choose(Score.Illegal, isLastResort: false) is { } node
            ? @case.Moved(node, $"moving from {owner} to {node}, to run {Gain(@case, owner, node)}", mustLeave: false)
            : @case.LeaveBusy($"it runs on {owner}, and its move is delayed: {stable.Objections()}");
    }

    /// <summary>True if a node that has just joined meets more preferences, and lacks only a host or an attribute.</summary>
    public static bool AwaitsBetterNode(Case @case, NodeName owner) => !@case.Definition.Preferences.IsEmpty && @case.Scores.Any(score =>
        score.Objection is { } objection && @case.Newcomers.Contains(score.Node)
        && objection == NodeRequirements.ObjectionToStart(@case.Board, @case.Definition, score.Node)
        && Unmet(@case.Board, @case.Definition, score.Node) < Unmet(@case.Board, @case.Definition, owner));

    /// <summary>Objects to each node that meets fewer preferences than the owner, so that a failback keeps them.</summary>
    public static Case WithoutWorseNodes(Case @case, NodeName owner) =>
        @case.Definition.Preferences.IsEmpty ? @case : Within(@case, Unmet(@case.Board, @case.Definition, owner));

    private static Case Within(Case @case, int unmetMax) => @case.Excluding(node =>
        UnmetOn(@case.Board, @case.Definition, node).ToList() is var unmet && unmet.Count > unmetMax
            ? $"it prefers to run {Describe(unmet)}" : null);

    private static IEnumerable<ServicePreference> UnmetOn(Board board, ServiceDefinition definition, NodeName node) =>
        definition.Preferences.Where(preference =>
            board.Find(preference.Target) is { } target && board.WillBe(target) is { } there && preference.IsApart == (there == node));

    private static string Gain(Case @case, NodeName owner, NodeName node) =>
        Describe(UnmetOn(@case.Board, @case.Definition, owner).Except(UnmetOn(@case.Board, @case.Definition, node)));

    private static string Describe(IEnumerable<ServicePreference> preferences) =>
        string.Join(" and ", preferences.Select(preference => $"{(preference.IsApart ? "apart from" : "with")} {preference.Target}"));
}
