using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.Reasons;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Rules;

/// <summary>Plans by <c>colocate="prefer"</c> and <c>colocate="avoid"</c>.</summary>
/// <remarks>
/// As with a failback, a running service moves only after a change: a node has come up, its rules were edited, or a target has started
/// after it. An operator's relocation therefore lasts, and a failed move is not repeated.
/// </remarks>
internal static class Preferences
{
    /// <summary>The number of preferences that a node does not meet. A target that runs nowhere does not count.</summary>
    public static int Unmet(PlacementState state, ServiceDefinition definition, NodeName node) =>
        definition.Preferences.IsEmpty ? 0 : UnmetOn(state, definition, node).Count();

    /// <summary>True if a target has started after the service did, and the service's node does not meet that preference.</summary>
    /// <remarks>Always false behind a cycle of preferences, whose services could follow each other forever.</remarks>
    public static bool HasTargetMoved(PlacementState state, ServiceRecord record) =>
        record is { State: ServiceState.Started, Owner: { } owner }
        && state.Configuration.FindService(record.Name) is { Preferences.IsEmpty: false } definition
        && state.Configuration.PreferenceDepthOf(record.Name) is not null
        && UnmetOn(state, definition, owner)
            .Any(unmet => state.Find(unmet.Target) is { State: ServiceState.Started } target && target.Since > record.Since);

    /// <summary>Moves a running service to a node that meets more preferences; null if it has no reason or no such node.</summary>
    public static ServicePlan? Plan(ServiceContext context, NodeName owner)
    {
        int unmet = Unmet(context.State, context.Definition, owner);
        if (unmet == 0)
        {
            return null;
        }

        ServiceContext better = Within(context, unmet - 1);
        if (!(HasTargetMoved(context.State, context.Record) || context.Newcomers.Any(better.CanTake))
            || better.BestNode(isLastResort: false) is null)
        {
            return null;
        }

        ServiceContext stable = FailbackDelay.WithoutUnstableNodes(better, Score.Illegal) ?? better;
        return stable.BestNode(isLastResort: false) is { } node
            ? context.MoveTo(node, $"moving from {owner} to {node}, to run {Gain(context, owner, node)}", mustLeave: false)
            : context.Postpone($"it runs on {owner}, and its move is delayed: {stable.Scores.Objections()}");
    }

    /// <summary>True if a node that has just joined meets more preferences, and lacks only a host or an attribute.</summary>
    public static bool AwaitsBetterNode(ServiceContext context, NodeName owner) =>
        !context.Definition.Preferences.IsEmpty && context.Scores.Any(score =>
            score.Objection is { } objection && context.Newcomers.Contains(score.Node)
            && objection == NodeRequirements.ObjectionToStart(context.State, context.Definition, score.Node)
            && Unmet(context.State, context.Definition, score.Node) < Unmet(context.State, context.Definition, owner));

    /// <summary>Objects to each node that meets fewer preferences than the owner, so that a failback keeps them.</summary>
    public static ServiceContext WithoutWorseNodes(ServiceContext context, NodeName owner) =>
        context.Definition.Preferences.IsEmpty ? context : Within(context, Unmet(context.State, context.Definition, owner));

    private static ServiceContext Within(ServiceContext context, int unmetMax) => context.Excluding(node =>
        UnmetOn(context.State, context.Definition, node).ToList() is var unmet && unmet.Count > unmetMax
            ? $"it prefers to run {Describe(unmet)}" : null);

    private static IEnumerable<ServicePreference> UnmetOn(PlacementState state, ServiceDefinition definition, NodeName node) =>
        definition.Preferences.Where(preference => state.Find(preference.Target) is { } target
            && state.FutureNodeOf(target) is { } there && preference.IsApart == (there == node));

    private static string Gain(ServiceContext context, NodeName owner, NodeName node) =>
        Describe(UnmetOn(context.State, context.Definition, owner).Except(UnmetOn(context.State, context.Definition, node)));

    private static string Describe(IEnumerable<ServicePreference> preferences) =>
        string.Join(" and ", preferences.Select(preference => $"{(preference.IsApart ? "apart from" : "with")} {preference.Target}"));
}
