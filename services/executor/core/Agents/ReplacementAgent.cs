using System.Collections.Immutable;
using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Agents;

/// <summary>Marks an invocation of a distribution's agent for which Quorate ships a replacement.</summary>
/// <remarks>
/// The invocation remains valid for the agent that it names: a site's own copy of that agent runs it as it is.
/// </remarks>
public static class ReplacementAgent
{
    internal const string Variable = "OCF_QUORATE_AGENT";

    /// <summary>The replacement's name in the provider <c>quorate</c>; null if there is none.</summary>
    public static string? Of(AgentInvocation invocation) => invocation.Environment.GetValueOrDefault(Variable);

    /// <summary>Adds the replacement's name, and each attribute whose name is not that of a mapped parameter.</summary>
    internal static void AddTo(ImmutableSortedDictionary<string, string>.Builder variables, ResourceNode node)
    {
        if (node.Type.Agent is not { ReplacedBy: { } replacement } binding)
        {
            return;
        }

        variables[Variable] = replacement;
        foreach ((string name, string value) in node.Attributes.RemoveRange(binding.Maps.Select(map => map.Parameter)))
        {
            variables.TryAdd($"OCF_RESKEY_{name}", value);
        }
    }
}
