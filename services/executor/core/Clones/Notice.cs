using System.Collections.Immutable;
using Quorate.Contracts;

namespace Quorate.Executor.Core.Clones;

/// <summary>One OCF notification. It travels as an attribute of the acting node, and each recipient confirms it with another.</summary>
/// <param name="Id">The resource.</param>
/// <param name="Variables">The <c>CRM_meta_notify_*</c> variables, without that prefix.</param>
internal sealed record Notice(string Id, ImmutableSortedDictionary<string, string> Variables)
{
    /// <summary>Followed by a unique key: the notice.</summary>
    public const string Posted = "#notice.";

    /// <summary>Followed by the same key: the node's agent has been notified.</summary>
    public const string Seen = "#seen.";

    /// <summary>Followed by a resource: it failed here as the primary, and no instance has been promoted since.</summary>
    public const string FailedPrimary = "#failed-primary.";

    /// <summary>A starting instance is told only that the primary has changed, which it may have missed.</summary>
    public bool IsForStarting => Variables.GetValueOrDefault("type") == "post" && Variables["operation"] is "promote" or "demote";

    /// <summary>The notice of this node's next action. Its lists show the state before the action, as OCF agents expect.</summary>
    /// <param name="attributes">The states of all instances.</param>
    /// <param name="id">The resource.</param>
    /// <param name="operation"><c>start</c>, <c>stop</c>, <c>promote</c> or <c>demote</c>.</param>
    /// <param name="isRecovery">Also announces the opposite action here. Agents then repair a crashed instance so that it can stop.</param>
    public static Notice Before(LocalAttributes attributes, string id, string operation, bool isRecovery = false)
    {
        NodeName[] self = [attributes.Node];
        Dictionary<NodeName, bool> active = attributes.Active(id).ToDictionary();
        if (operation != "start")
        {
            // A primary that is being recovered counts as promoted throughout. Agents then hold no election, which it could lose.
            active[attributes.Node] = operation == "demote"
                || (operation == "promote" && attributes.ValueOf(attributes.Node, FailedPrimary + id) is not null);
        }

        NodeName[] promoted = [.. active.Where(node => node.Value).Select(node => node.Key)];
        NodeName[] unpromoted = [.. active.Keys.Except(promoted)];
        (string Name, NodeName[] Nodes)[] lists =
        [
            ("active", [.. active.Keys]), ("inactive", [.. attributes.Online.Except(active.Keys)]),
            ("master", promoted), ("promoted", promoted), ("slave", unpromoted), ("unpromoted", unpromoted),
            ("start", operation == "start" || (isRecovery && operation == "stop") ? self : []),
            ("stop", operation == "stop" ? self : []),
            ("promote", operation == "promote" || (isRecovery && operation == "demote") ? self : []),
            ("demote", operation == "demote" ? self : []),
        ];
        Dictionary<string, string> variables =
            new() { ["operation"] = operation, ["available_uname"] = string.Join(' ', attributes.Online) };
        foreach ((string name, NodeName[] nodes) in lists)
        {
            variables[$"{name}_uname"] = string.Join(' ', nodes.Order());
            variables[$"{name}_resource"] = string.Join(' ', nodes.Select(_ => id));
        }

        return new(id, variables.ToImmutableSortedDictionary(StringComparer.Ordinal));
    }

    /// <summary>Null for a text that <see cref="Format"/> did not write.</summary>
    public static Notice? Parse(string text)
    {
        string[] lines = text.Split('\t');
        ImmutableSortedDictionary<string, string> variables = lines[1..].Select(line => line.Split('=', 2)).Where(pair => pair.Length == 2)
            .DistinctBy(pair => pair[0]).ToImmutableSortedDictionary(pair => pair[0], pair => pair[1], StringComparer.Ordinal);
        return variables.ContainsKey("operation") ? new(lines[0], variables) : null;
    }

    /// <summary>The notice of type <c>pre</c> or <c>post</c>.</summary>
    public Notice OfType(string type) => this with { Variables = Variables.SetItem("type", type) };

    public string Format() => string.Join('\t', Variables.Select(pair => $"{pair.Key}={pair.Value}").Prepend(Id));

    /// <summary>The online nodes with an instance that have not confirmed the notice.</summary>
    public IEnumerable<NodeName> Awaited(LocalAttributes attributes, string key) =>
        attributes.Online.Where(node => attributes.StateOf(node, Id) is not null && attributes.ValueOf(node, Seen + key) is null);
}
