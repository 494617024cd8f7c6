using System.Collections.Immutable;

namespace Quorate.Executor.Core.Clones;

/// <summary>One OCF notification, or without variables the request for a check.</summary>
/// <param name="Id">The resource.</param>
/// <param name="Variables">The <c>CRM_meta_notify_*</c> variables, without that prefix.</param>
internal sealed record Notice(string Id, ImmutableSortedDictionary<string, string> Variables)
{
    public bool IsCheck => Variables.IsEmpty;

    /// <summary>Such as <c>pre-promote</c>.</summary>
    public string Name => IsCheck ? "check" : $"{Variables.GetValueOrDefault("type")}-{Variables.GetValueOrDefault("operation")}";

    /// <summary>A starting instance is told only that the primary has changed, which it may have missed.</summary>
    public bool IsForStarting => Name is "post-promote" or "post-demote";

    public IEnumerable<string> Lines => Variables.Select(pair => $"{pair.Key}={pair.Value}");

    public static Notice Check(string id) => Parse(id, []);

    public static Notice Parse(string id, IEnumerable<string> lines) => new(
        id,
        lines.Select(line => line.Split('=', 2)).Where(pair => pair.Length == 2).DistinctBy(pair => pair[0])
            .ToImmutableSortedDictionary(pair => pair[0], pair => pair[1], StringComparer.Ordinal));

    /// <summary>The notification of type <c>pre</c> or <c>post</c> with these lists.</summary>
    public Notice For(string type, string operation) => this with
    {
        Variables = Variables.SetItem("type", type).SetItem("operation", operation).SetItem("key_type", type).SetItem(
            "key_operation",
            type == "pre" ? operation : operation switch { "start" => "running", "stop" => "stopped", _ => $"{operation}d" }),
    };
}
