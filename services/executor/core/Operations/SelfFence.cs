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

    /// <summary>True when those monitors, run after a failed stop, show a resource that is active or hung.</summary>
    /// <remarks>A monitor error alone is not enough. A wrong device would fail on every node and reset one after another.</remarks>
    public static bool IsRequired(TreeProbe probe) => probe.IsRunning ?? (probe.HasLeftover || probe.ExitCode is null);

    private static bool IsSet(ResourceNode resource) =>
        resource.Attributes.TryGetValue(Attribute, out string? value) && BooleanText.Parse(value) == true;
}
