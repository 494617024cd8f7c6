using System.Collections.Immutable;
using Quorate.Model.Resources;

namespace Quorate.Model.Deltas;

/// <summary>The operations that bring a running service to a new configuration. Nodes run this plan, and previews list it.</summary>
/// <remarks>
/// <see cref="ConfigurationDelta"/> finds what differs, as rgmanager did. The plan also restarts what may use a stopped resource.
/// </remarks>
public static class ChangePlan
{
    /// <summary>The operations that turn a running tree into a new one.</summary>
    /// <param name="delta">From the configuration of the running tree to that of the new one.</param>
    /// <param name="running">The tree in the node's journal.</param>
    /// <param name="present">The new tree.</param>
    /// <param name="leftStopped">
    /// The labels of the subtrees that the service runs without. Nothing uses them, and the critical ones are started again.
    /// </param>
    public static TreeDelta Of(
        ConfigurationDelta delta, ResourceNode running, ResourceNode present, IReadOnlyCollection<string> leftStopped)
    {
        TreeDelta direct = delta.Compare(running, present);
        if (direct.Kept is null || (direct.Down.IsEmpty && leftStopped.Count == 0))
        {
            return direct;
        }

        Dictionary<ResourceNode, ResourceOperation> stops = WithUsers(running, direct.Down, leftStopped);
        ResourceNode rest = Without(running, stops.ContainsKey);
        ResourceNode kept = delta.Compare(rest, present).Kept ?? rest;

        // A resource with several references stops with its last one.
        ILookup<string, ResourceNode> inUse = ResourceOrder.Start(kept).ToLookup(node => node.Label);
        IEnumerable<ResourceOperation> down = ResourceOrder.Stop(running).Where(stops.ContainsKey)
            .Where(node => !inUse[node.Label].Any(other => other.Attributes.SequenceEqual(node.Attributes))).Select(node => stops[node]);
        return new TreeDelta([.. down], [.. StartsFrom(delta, kept, present, direct.Up, leftStopped)], kept);
    }

    /// <summary>The stops of a whole tree, in order.</summary>
    public static ImmutableArray<ResourceOperation> StopAll(ResourceNode tree, string reason)
    {
        TreeComparison trees = new(NotCompared);
        trees.Stop(tree, reason);
        return [.. trees.Down(tree)];
    }

    /// <summary>The starts of a whole tree, in order.</summary>
    public static ImmutableArray<ResourceOperation> StartAll(ResourceNode tree, string reason)
    {
        TreeComparison trees = new(NotCompared);
        trees.Start(tree, reason);
        return [.. trees.Up(tree)];
    }

    /// <summary>The nodes of the subtrees whose roots have these labels, compared by reference.</summary>
    public static HashSet<ResourceNode> SubtreesOf(ResourceNode tree, IEnumerable<string> labels) => new(
        ResourceOrder.Start(tree).Where(node => labels.Contains(node.Label)).SelectMany(node => ResourceOrder.Start(node)),
        ReferenceEqualityComparer.Instance);

    private static DefinitionDelta NotCompared(ResourceNode node) => new(DeltaKind.Same, null, null, []);

    /// <summary>Users start later than what they use, so one pass in start order also finds the users of users.</summary>
    private static Dictionary<ResourceNode, ResourceOperation> WithUsers(
        ResourceNode running, ImmutableArray<ResourceOperation> down, IReadOnlyCollection<string> leftStopped)
    {
        HashSet<ResourceNode> idle = SubtreesOf(running, leftStopped);
        Dictionary<ResourceNode, ResourceOperation> stops = new(ReferenceEqualityComparer.Instance);
        foreach (ResourceOperation operation in down)
        {
            stops[operation.Node] = operation;
        }

        foreach (ResourceNode node in ResourceOrder.Start(running).Where(stops.ContainsKey))
        {
            foreach (ResourceNode user in idle.Contains(node) ? node.Children : ResourceUse.UsersOf(running, node))
            {
                stops.TryAdd(user, new(OperationKind.Stop, user, $"it may use {node.Label}, which stops"));
            }
        }

        return stops;
    }

    private static IEnumerable<ResourceOperation> StartsFrom(
        ConfigurationDelta delta, ResourceNode kept, ResourceNode present, ImmutableArray<ResourceOperation> direct,
        IReadOnlyCollection<string> leftStopped)
    {
        // A failed non-critical resource stays stopped until it is changed or convalesced.
        string[] resting =
        [
            .. ResourceOrder.Start(present).Where(node => node.Independence == Independence.NonCritical).Select(node => node.Label)
                .Intersect(leftStopped).Intersect(ResourceOrder.Start(kept).Select(node => node.Label)),
        ];
        HashSet<ResourceNode> skipped = SubtreesOf(present, resting);
        HashSet<ResourceNode> idle = SubtreesOf(present, leftStopped);
        return
            from operation in delta.Compare(Without(kept, node => leftStopped.Contains(node.Label)), present).Up
            where !skipped.Contains(operation.Node)
            select direct.FirstOrDefault(own => own.Kind == operation.Kind && ReferenceEquals(own.Node, operation.Node))
                ?? operation with { Reason = idle.Contains(operation.Node) ? "it was left stopped" : "it was stopped for the change" };
    }

    private static ResourceNode Without(ResourceNode tree, Func<ResourceNode, bool> isDropped) =>
        tree with { Children = [.. tree.Children.Where(child => !isDropped(child)).Select(child => Without(child, isDropped))] };
}
