using System.Collections.Immutable;

namespace Quorate.Executor.Core.Agents;

/// <summary>Passes a resource's stored facts to one of Quorate's own agents, and reads the changes from its output.</summary>
internal static class AgentFacts
{
    private const string VariablePrefix = "OCF_QUORATE_FACT_";
    private const string LinePrefix = "quorate-fact:";

    /// <summary>The facts as entries of an environment.</summary>
    public static IEnumerable<string> Variables(AgentInvocation run) =>
        IsOwn(run) && run.Facts is { } facts ? facts.Select(fact => $"{VariablePrefix}{fact.Key}={fact.Value}") : [];

    /// <summary>The changes in lines of the form <c>quorate-fact:NAME=VALUE</c>; null for none. The last line for a name counts.</summary>
    public static ImmutableSortedDictionary<string, string>? Read(AgentInvocation run, string output) =>
        !IsOwn(run) || !output.Contains(LinePrefix, StringComparison.Ordinal) ? null
            : output.Split('\n').Where(line => line.StartsWith(LinePrefix, StringComparison.Ordinal))
                .Select(line => line[LinePrefix.Length..].Split('=', 2)).Where(parts => parts.Length == 2)
                .Aggregate(ImmutableSortedDictionary<string, string>.Empty, (facts, parts) => facts.SetItem(parts[0], parts[1]));

    private static bool IsOwn(AgentInvocation run) => run.Provider == "quorate";
}
