using System.Collections.Immutable;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Exports;
using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Trees;

/// <summary>What a start runs, in order; the first failure ends it, and nothing is undone here.</summary>
/// <remarks>Source: rgmanager.md 2.4 START; an action the metadata does not list is a success without a run (2.6).</remarks>
public static class StartPlan
{
    /// <summary>The runs of a start, groups left out.</summary>
    public static ImmutableArray<AgentInvocation> Of(ResourceNode tree) => [.. WithResources(tree).Select(step => step.Run)];

    /// <summary>The same, each with its resource.</summary>
    public static IEnumerable<(ResourceNode Node, AgentInvocation Run)> WithResources(ResourceNode tree)
    {
        (ResourceNode Node, AgentInvocation Run)[] steps =
        [
            .. from node in ResourceOrder.Start(tree)
               let run = Listed.Has(node, "start") ? InvocationOf.Action(node, "start") : null
               where run is not null
               select (node, run),
        ];
        return steps.Select(step => step.Node).Zip(NfsServerStart.Arrange(tree, [.. steps.Select(step => step.Run)]));
    }
}
