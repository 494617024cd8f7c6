using System.Collections.Immutable;
using Quorate.Contracts.V1;
using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Operations;

/// <summary>Reads and changes the facts of one service. The list is sorted by resource and name; null means that none are known.</summary>
internal static class ResourceFacts
{
    public const int NameLengthMax = 32;
    public const int ValueLengthMax = 128;
    public const int PerResourceMax = 8;
    public const int PerServiceMax = 256;

    /// <summary>The facts of one resource; null if it has none.</summary>
    public static ImmutableSortedDictionary<string, string>? Of(IReadOnlyList<ResourceFact>? facts, string resource) =>
        facts?.Any(fact => fact.Resource == resource) != true ? null
            : facts.Where(fact => fact.Resource == resource)
                .ToImmutableSortedDictionary(fact => fact.Name, fact => fact.Value, StringComparer.Ordinal);

    /// <summary>Sets facts of one resource. An empty value removes a fact, and a fact that exceeds a bound is ignored.</summary>
    /// <returns>The same instance if nothing changes.</returns>
    public static IReadOnlyList<ResourceFact>? Merge(
        IReadOnlyList<ResourceFact>? facts, string resource, IEnumerable<KeyValuePair<string, string>> changes)
    {
        List<ResourceFact> next = [.. facts ?? []];
        foreach ((string name, string value) in changes.Where(IsStorable).OrderBy(change => change.Value.Length > 0))
        {
            next.RemoveAll(fact => fact.Resource == resource && fact.Name == name);
            if (value.Length > 0 && next.Count < PerServiceMax && next.Count(fact => fact.Resource == resource) < PerResourceMax)
            {
                next.Add(new() { Resource = resource, Name = name, Value = value });
            }
        }

        ResourceFact[] sorted =
            [.. next.OrderBy(fact => fact.Resource, StringComparer.Ordinal).ThenBy(fact => fact.Name, StringComparer.Ordinal)];
        return sorted.SequenceEqual(facts ?? []) ? facts : sorted;
    }

    /// <summary>Drops the facts of resources that are not in the tree.</summary>
    public static IReadOnlyList<ResourceFact>? Within(IReadOnlyList<ResourceFact>? facts, ResourceNode tree) =>
        facts is null ? null : [.. facts.Where(fact => ResourceOrder.Start(tree).Any(node => node.Label == fact.Resource))];

    private static bool IsStorable(KeyValuePair<string, string> fact) =>
        fact is { Key.Length: > 0 and <= NameLengthMax, Value.Length: <= ValueLengthMax }
        && !fact.Key.Concat(fact.Value).Any(char.IsControl);
}
