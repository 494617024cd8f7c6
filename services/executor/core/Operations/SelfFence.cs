using System.Collections.Immutable;
using Quorate.Executor.Core.Agents;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Operations;

/// <summary>The attribute <c>self_fence</c>: a node that cannot release the resource is reset, so that another node can take over.</summary>
public static class SelfFence
{
    private const string Attribute = "self_fence";

    /// <summary>The monitors of the resources that set the attribute.</summary>
    public static ImmutableArray<AgentInvocation> Monitors(ResourceNode? tree, ImmutableArray<AgentInvocation> monitors)
    {
        HashSet<string> resources = tree is null ? [] : [.. ResourceOrder.Stop(tree).Where(IsSet).Select(resource => resource.Label)];
        return [.. monitors.Where(monitor => resources.Contains(monitor.Resource))];
    }

    /// <summary>True when those monitors, run after a failed stop, show a resource that is active, failing or hung.</summary>
    /// <remarks>OCF codes 2 to 6 are setup errors. They would recur on the next node and reset one node after another.</remarks>
    public static bool IsRequired(TreeProbe probe) => probe.IsRunning ?? probe.ExitCode is not (>= 2 and <= 6);

    private static bool IsSet(ResourceNode resource) =>
        resource.Attributes.TryGetValue(Attribute, out string? value) && BooleanText.Parse(value) == true;
}
