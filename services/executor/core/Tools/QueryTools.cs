using System.Net;
using System.Text;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Clones;

namespace Quorate.Executor.Core.Tools;

/// <summary>The tools that describe nodes and instances. Each returns null for a call that it does not support.</summary>
/// <remarks>Agents search the XML with grep, so it has one element on each line, and attributes in Pacemaker's order.</remarks>
internal static class QueryTools
{
    public static ToolResult? CrmNode(ToolCall call, LocalAttributes attributes) =>
        call.Options("n/name p/partition l/list q/quorum Q/quiet")?.Keys.FirstOrDefault(option => option != "quiet") switch
        {
            "name" => new(attributes, Output: $"{attributes.Node}\n"),
            "partition" => new(attributes, Output: $"{string.Join(' ', attributes.Online)}\n"),
            "list" => new(attributes, Output: string.Concat(NodesOf(attributes)
                .Select(node => $"{node.Number} {node.Name} {(node.State == NodeState.Online ? "member" : "lost")}\n"))),
            "quorum" => new(attributes, Output: attributes.Snapshot is null ? "0\n" : "1\n"),
            _ => null,
        };

    public static ToolResult? CrmMon(ToolCall call, LocalAttributes attributes)
    {
        if (call.Options("1/one-shot X/as-xml output-as= r/inactive") is not { } options
            || !(options.ContainsKey("as-xml") || options.GetValueOrDefault("output-as") == "xml"))
        {
            return null;
        }

        StringBuilder xml = new("<pacemaker-result request=\"crm_mon\">\n  <nodes>\n");
        foreach ((int number, string name, NodeState state) in NodesOf(attributes))
        {
            xml.AppendJoin(
                "", "    <node name=\"", Text(name), "\" id=\"", number, "\" online=\"", state == NodeState.Online ? "true" : "false",
                "\" standby=\"false\" unclean=\"", state == NodeState.Lost ? "true" : "false", "\" type=\"member\"/>\n");
        }

        xml.Append("  </nodes>\n  <resources>\n");
        foreach (string id in IdsOf(attributes))
        {
            foreach ((NodeName node, bool isPromoted) in attributes.Active(id))
            {
                xml.AppendJoin(
                    "", "    <resource id=\"", Text(id), "\" resource_agent=\"ocf\" role=\"", isPromoted ? "Promoted" : "Unpromoted",
                    "\" active=\"true\" orphaned=\"false\" blocked=\"false\" managed=\"true\" failed=\"",
                    attributes.HasFailed(node, id) ? "true" : "false", "\" nodes_running_on=\"1\">\n",
                    "      <node name=\"", Text(node.Value), "\" cached=\"true\"/>\n    </resource>\n");
            }
        }

        return new(attributes, Output: xml.Append("  </resources>\n</pacemaker-result>\n").ToString());
    }

    public static ToolResult? CrmResource(ToolCall call, LocalAttributes attributes)
    {
        Dictionary<string, string>? options = call.Options("r/resource= W/locate m/meta g/get-parameter= Q/quiet");
        if (options?.GetValueOrDefault("resource") is not { } id)
        {
            return null;
        }

        if (options.ContainsKey("locate"))
        {
            string lines = string.Concat(attributes.Active(id).Select(instance => options.ContainsKey("quiet") ? $"{instance.Node}\n"
                : $"resource {id} is running on: {instance.Node}{(instance.IsPromoted ? " Promoted" : "")}\n"));
            return new(attributes, Output: lines, Error: lines.Length == 0 ? $"resource {id} is NOT running\n" : "");
        }

        string prefix = options.ContainsKey("meta") ? CloneRuns.MetaPrefix : "OCF_RESKEY_";
        return id != call.Id || options.GetValueOrDefault("get-parameter") is not { } name ? null
            : call.Environment(prefix + name.Replace('-', '_')) is { } value ? new(attributes, Output: $"{value}\n")
            : new(attributes, ToolResult.NoSuchObject, Error: $"{call.Tool}: {name} is not set\n");
    }

    /// <summary>The whole document, or the one XPath form that agents use: an attribute's values on all nodes or the online ones.</summary>
    public static ToolResult? Cibadmin(ToolCall call, LocalAttributes attributes)
    {
        if (call.Options("Q/query l/local A/xpath=") is not { } options || !options.ContainsKey("query"))
        {
            return null;
        }

        if (options.GetValueOrDefault("xpath") is not { } path)
        {
            return new(attributes, Output: $"<cib crm_feature_set=\"{CloneRuns.FeatureSet}\" validate-with=\"none\" have-quorum=\"1\">\n"
                + "  <configuration/>\n  <status/>\n</cib>\n");
        }

        if (path.Split("//nvpair[@name='") is not [("//node_state" or "//node_state[@crmd='online']")
            and var nodes, [.. var name, '\'', ']']])
        {
            return null;
        }

        string lines = string.Concat(
            from NodeAttributeValue attribute in attributes.All
            where attribute.UntilReboot && attribute.Name == name
                && (nodes == "//node_state" || attributes.Online.Any(node => node == attribute.Node))
            select $"<nvpair id=\"{Text($"status-{attribute.Node}-{name}")}\" name=\"{Text(name)}\" value=\"{Text(attribute.Value)}\"/>\n");
        return new(attributes, lines.Length > 0 ? 0 : ToolResult.NoSuchObject, lines);
    }

    private static IEnumerable<string> IdsOf(LocalAttributes attributes) => attributes.All
        .Where(attribute => attribute.Name.StartsWith(AttributeNames.State, StringComparison.Ordinal))
        .Select(attribute => attribute.Name[AttributeNames.State.Length..]).Distinct().Order(StringComparer.Ordinal);

    private static IEnumerable<(int Number, string Name, NodeState State)> NodesOf(LocalAttributes attributes) =>
        attributes.Snapshot?.Nodes.Select(node => (node.Id, node.Name.Value, node.State)) ?? [(1, attributes.Node.Value, NodeState.Online)];

    private static string? Text(string? text) => WebUtility.HtmlEncode(text);
}
