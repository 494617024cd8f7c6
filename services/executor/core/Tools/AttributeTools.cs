using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Clones;
using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Tools;

/// <summary>The tools that read and write attributes. Each returns null for a call that it does not support.</summary>
internal static class AttributeTools
{
    private const string CrmAttributeOptions = "n/name/attr-name= N/node/U/uname/node-uname= l/lifetime= t/type= s/set-name= i/id= "
        + "v/update/attr-value= G/query/get-value D/delete/delete-attr d/default= q/quiet/Q p/promotion? r/resource= V/verbose";

    private const string AttrdUpdaterOptions = "n/name= U/update/v= B/update-both= D/delete Q/query A/all N/node= d/delay= "
        + "p/private l/lifetime= s/set= S/section= q/quiet R/refresh V/verbose";

    public static ToolResult? CrmAttribute(ToolCall call, LocalAttributes attributes, bool isScore)
    {
        if (call.Options(CrmAttributeOptions) is not { } options)
        {
            return null;
        }

        isScore |= options.ContainsKey("promotion");
        string? scored = options.GetValueOrDefault("resource") ?? options.GetValueOrDefault("promotion");
        string? name = isScore ? AttributeNames.Score + (scored is { Length: > 0 } ? scored : call.Id) : options.GetValueOrDefault("name");
        string scope = (options.GetValueOrDefault("lifetime") ?? options.GetValueOrDefault("type")) switch
        {
            "reboot" => "status",
            "forever" => "nodes",
            null => isScore ? "status" : options.ContainsKey("node") ? "nodes" : "crm_config",
            var other => other,
        };
        if (name is null || scope is not ("status" or "nodes" or "crm_config"))
        {
            return null;
        }

        NodeAttributeValue attribute = new()
        {
            Node = scope == "crm_config" ? null : NodeOf(options, attributes),
            Name = name,
            Value = options.GetValueOrDefault("update"),
            UntilReboot = scope == "status",
        };
        if (attribute.Value is not null || options.ContainsKey("delete"))
        {
            return Write(call, attributes, attribute, notBefore: 0);
        }

        return (attributes.ValueOf(attribute.Node, name, attribute.UntilReboot) ?? options.GetValueOrDefault("default")) is { } value
            ? new(attributes, Output: options.ContainsKey("quiet") ? $"{value}\n" : $"scope={scope}  name={name} value={value}\n")
            : new(attributes, ToolResult.NoSuchObject, Error: options.ContainsKey("quiet") ? "" : $"{call.Tool}: {name} is not set\n");
    }

    public static ToolResult? AttrdUpdater(ToolCall call, LocalAttributes attributes)
    {
        Dictionary<string, string>? options = call.Options(AttrdUpdaterOptions);
        if (options?.GetValueOrDefault("name") is not { } name)
        {
            return options?.ContainsKey("refresh") == true ? new(attributes) : null;
        }

        string? value = options.GetValueOrDefault("update") ?? options.GetValueOrDefault("update-both");
        if (value is not null || options.ContainsKey("delete"))
        {
            TimeSpan delay = DurationText.Parse(options.GetValueOrDefault("delay", "0")) ?? TimeSpan.Zero;
            NodeAttributeValue change = new() { Node = NodeOf(options, attributes), Name = name, Value = value, UntilReboot = true };
            return Write(call, attributes, change, delay > TimeSpan.Zero ? call.Now + (long)delay.TotalMilliseconds : 0);
        }

        string lines = string.Concat(
            from node in options.ContainsKey("all") ? attributes.Online : [NodeOf(options, attributes)]
            let found = attributes.ValueOf(node, name, untilReboot: true)
            where found is not null
            select $"name=\"{name}\" host=\"{node}\" value=\"{found}\"\n");
        return lines.Length > 0 ? new(attributes, Output: lines)
            : new(attributes, ToolResult.NoSuchObject, Error: $"{call.Tool}: {name} is not set\n");
    }

    /// <summary><c>crm_resource --ban</c>, by which an agent withdraws an instance whose data has diverged.</summary>
    public static ToolResult? Ban(ToolCall call, LocalAttributes attributes) =>
        call.Options("B/ban r/resource= N/node= Q/quiet") is { } options && options.ContainsKey("ban")
        && options.GetValueOrDefault("resource") == call.Id
            ? Write(call, attributes, new() { Node = NodeOf(options, attributes), Name = AttributeNames.Banned + call.Id, Value = "1" }, 0)
            : null;

    /// <summary>Some agents change the case of a node's name.</summary>
    private static NodeName NodeOf(Dictionary<string, string> options, LocalAttributes attributes) =>
        options.GetValueOrDefault("node") is not { Length: > 0 } name ? attributes.Node
        : new(attributes.Snapshot?.Nodes.Select(node => node.Name.Value).OrderByDescending(known => known == name)
            .FirstOrDefault(known => known.Equals(name, StringComparison.OrdinalIgnoreCase)) ?? name);

    private static ToolResult Write(ToolCall call, LocalAttributes attributes, NodeAttributeValue change, long notBefore) =>
        AttributeNames.Fault(change.Name, change.Value) is { } fault
            ? new(attributes, ToolResult.Usage, Error: $"{call.Tool}: {fault}\n")
            : new(attributes.Write(change, notBefore));
}
