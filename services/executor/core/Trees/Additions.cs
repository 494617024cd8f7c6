using System.Collections.Immutable;
using Quorate.Model.Deltas;
using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Trees;

/// <summary>Decides whether a running service can do without a resource that a configuration change fails to start.</summary>
/// <remarks>It can if it ran without that resource before, because a mistake in an addition must not stop the healthy resources.</remarks>
public sealed class Additions
{
    private readonly ResourceNode _wanted;
    private readonly IReadOnlyCollection<string> _leftStopped;
    private readonly HashSet<ResourceNode> _starting;
    private readonly HashSet<string> _ran;
    private readonly HashSet<string> _restarting;
    private readonly HashSet<ResourceRole> _replaced;
    private readonly bool _hasHealthyResources;

    /// <summary>Prepares the decisions for one condstart.</summary>
    /// <param name="before">The service in the configuration by which it ran.</param>
    /// <param name="wanted">The service in the new configuration.</param>
    /// <param name="plan">The plan, after its stops were performed.</param>
    /// <param name="leftStopped">The labels of the subtrees that the service ran without.</param>
    public Additions(ResourceNode before, ResourceNode wanted, TreeDelta plan, IReadOnlyCollection<string> leftStopped)
    {
        HashSet<ResourceNode> idle = ChangePlan.SubtreesOf(before, leftStopped);
        ResourceNode[] ran = [.. ResourceOrder.Start(before).Where(node => !idle.Contains(node))];
        HashSet<string> configured = [.. LabelsOf(wanted)];
        (_wanted, _leftStopped) = (wanted, leftStopped);
        _starting = new(
            plan.Up.Where(operation => operation.Kind == OperationKind.Start).Select(operation => operation.Node),
            ReferenceEqualityComparer.Instance);
        _ran = [.. ran.Select(node => node.Label)];
        _restarting = [.. _ran.Except(plan.Kept is { } kept ? LabelsOf(kept) : [])];
        _replaced = [.. ran.Where(node => !configured.Contains(node.Label)).Select(ResourceUse.RoleOf)];
        _hasHealthyResources = ran.Any(node => configured.Contains(node.Label) && ResourceUse.RoleOf(node) != ResourceRole.Group);
    }

    /// <summary>For the start of a whole service, whose additions are the subtrees that it last ran without.</summary>
    public static Additions AtStart(ResourceNode tree, IReadOnlyCollection<string> ranWithout) => new(
        tree, tree,
        new([], [.. ChangePlan.SubtreesOf(tree, ranWithout).Select(node => new ResourceOperation(OperationKind.Start, node, ""))], tree),
        ranWithout);

    /// <summary>The labels of the starting resources that the service can do without.</summary>
    public ImmutableHashSet<string> Dispensable => [.. _starting.Where(node => !LeftOutWith(node).IsEmpty).Select(node => node.Label)];

    /// <summary>The resources that stay stopped if this one fails: itself and the additions that may use it, in start order.</summary>
    /// <returns>Empty if the whole service fails instead.</returns>
    public ImmutableArray<ResourceNode> LeftOutWith(ResourceNode failed)
    {
        if (!_hasHealthyResources || !_starting.Contains(failed) || _ran.Contains(failed.Label))
        {
            return [];
        }

        HashSet<ResourceNode> leftOut = ResourceUse.Subtree(failed);
        foreach (ResourceNode node in ResourceOrder.Start(_wanted).Where(leftOut.Contains))
        {
            // A resource that ran before does not need an addition, unless that replaces something or would have hidden a directory.
            ResourceRole role = ResourceUse.RoleOf(node);
            bool isNeeded = role is ResourceRole.Mount or ResourceRole.Volume || _replaced.Contains(role);
            foreach (ResourceNode user in ResourceUse.UsersOf(_wanted, node).Where(_starting.Contains))
            {
                if (isNeeded || !_ran.Contains(user.Label))
                {
                    leftOut.UnionWith(ResourceUse.Subtree(user));
                }
            }
        }

        return leftOut.Any(node => _restarting.Contains(node.Label)) ? [] : [.. ResourceOrder.Start(_wanted).Where(leftOut.Contains)];
    }

    /// <summary>The labels of the subtrees that the service runs without after the change, in start order.</summary>
    /// <param name="leftOut">The results of <see cref="LeftOutWith"/> for the starts that failed.</param>
    public ImmutableArray<string> LeftStopped(IReadOnlySet<ResourceNode> leftOut) => [.. RootsOf(_wanted, leftOut).Distinct()];

    private IEnumerable<string> RootsOf(ResourceNode node, IReadOnlySet<ResourceNode> leftOut) =>
        leftOut.Contains(node) || (_leftStopped.Contains(node.Label) && !_starting.Contains(node))
            ? [node.Label]
            : node.Children.SelectMany(child => RootsOf(child, leftOut));

    private static IEnumerable<string> LabelsOf(ResourceNode tree) => ResourceOrder.Start(tree).Select(node => node.Label);
}
