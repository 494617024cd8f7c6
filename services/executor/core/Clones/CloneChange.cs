using System.Collections.Immutable;
using Quorate.Contracts;

namespace Quorate.Executor.Core.Clones;

/// <summary>The nodes whose instances one change of a clone demotes, stops, starts and promotes.</summary>
internal sealed record CloneChange(NodeName? Demote = null, NodeName? Stop = null, NodeName? Start = null, NodeName? Promote = null)
{
    /// <summary>The notifications for the instances that have ended with their incarnations, and could send none.</summary>
    public static IEnumerable<Notice> OfLosses(LocalAttributes before, LocalAttributes after) =>
        from attribute in before.Snapshot?.Attributes ?? []
        where attribute is { Node: not null, Value: not InstanceStates.Starting }
            && attribute.Name.StartsWith(AttributeNames.State, StringComparison.Ordinal)
        let old = before.Snapshot?.Nodes.FirstOrDefault(node => node.Name == attribute.Node)
        where after.Snapshot?.Nodes.Any(node => node.Incarnation == old?.Incarnation && node.Name == old?.Name
            && node.State is NodeState.Online or NodeState.Lost) == false
        let change = new CloneChange(Demote: attribute.Value == InstanceStates.Started ? null : attribute.Node, Stop: attribute.Node)
        from operation in (string[])(change.Demote is null ? ["stop"] : ["demote", "stop"])
        let notice = change.Describe(after, attribute.Name[AttributeNames.State.Length..]).For("post", operation)
        select operation == "stop" ? notice with { Variables = notice.Variables.SetItem("key_operation", "stonith") } : notice;

    /// <summary>The lists that agents get throughout the change. As under Pacemaker, they show the roles at its beginning.</summary>
    public Notice Describe(LocalAttributes attributes, string id)
    {
        // In an election, agents wait for the vote of each active instance.
        (NodeName Node, bool IsPromoted)[] others =
        [
            .. attributes.Active(id).Where(other => !Listed(Demote, Stop, Start).Contains(other.Node)
                && (Promote is null || !attributes.HasFailed(other.Node, id))),
        ];
        NodeName[] active = [.. others.Select(other => other.Node).Union(Listed(Demote, Stop, Promote))];
        NodeName[] promoted = [.. others.Where(other => other.IsPromoted).Select(other => other.Node).Union(Listed(Demote))];
        NodeName[] unpromoted = [.. active.Except(promoted)];
        NodeName[] all = [.. attributes.Snapshot?.Nodes.Select(node => node.Name).Order().AsEnumerable() ?? [attributes.Node]];
        (string Name, NodeName[] Nodes)[] lists =
        [
            ("active", active), ("inactive", [.. all.Except(active)]),
            ("master", promoted), ("promoted", promoted), ("slave", unpromoted), ("unpromoted", unpromoted),
            ("demote", Listed(Demote)), ("stop", Listed(Stop)), ("start", Listed(Start)), ("promote", Listed(Promote)),
        ];
        Dictionary<string, string> variables = new() { ["all_uname"] = Words(all), ["available_uname"] = Words(all) };
        foreach ((string name, NodeName[] nodes) in lists)
        {
            variables[$"{name}_uname"] = Words(nodes.Order());
            variables[$"{name}_resource"] = Words(nodes.Order().Select(node => $"{id}:{Array.IndexOf(all, node)}"));
        }

        return new(id, variables.ToImmutableSortedDictionary(StringComparer.Ordinal));
    }

    private static NodeName[] Listed(params NodeName?[] nodes) => [.. nodes.OfType<NodeName>()];

    /// <summary>Agents compare an empty list with one space.</summary>
    private static string Words<T>(IEnumerable<T> items) => string.Join(' ', items).PadRight(1);
}
