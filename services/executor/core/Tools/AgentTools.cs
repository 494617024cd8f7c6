using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Executor.Core.Clones;
using Quorate.Model;

namespace Quorate.Executor.Core.Tools;

/// <summary>Stands in for the Pacemaker tools that resource agents call. See <c>docs/development/stops.md</c>.</summary>
internal static class AgentTools
{
    private const int CallLengthMax = 200;

    /// <summary>The last ones support no call. They hide an installed Pacemaker's, so that their use is reported.</summary>
    public static ImmutableArray<string> Names { get; } =
    [
        "attrd_updater", "cibadmin", "crm_attribute", "crm_master", "crm_mon", "crm_node", "crm_resource", "pacemakerd",
        "crm_failcount", "crm_simulate", "crm_standby", "crm_ticket", "crmadmin", "stonith_admin",
    ];

    public static ToolResult Run(ToolCall call, LocalAttributes attributes) => call.Tool switch
    {
        "crm_attribute" => AttributeTools.CrmAttribute(call, attributes, isScore: false),
        "crm_master" => AttributeTools.CrmAttribute(call, attributes, isScore: true),
        "attrd_updater" => AttributeTools.AttrdUpdater(call, attributes),
        "crm_node" => QueryTools.CrmNode(call, attributes),
        "crm_mon" => QueryTools.CrmMon(call, attributes),
        "crm_resource" => QueryTools.CrmResource(call, attributes) ?? AttributeTools.Ban(call, attributes),
        "cibadmin" => QueryTools.Cibadmin(call, attributes),
        _ => null,
    } ?? Unsupported(call, attributes);

    /// <summary>Values may be secrets, so only the options are recorded.</summary>
    private static ToolResult Unsupported(ToolCall call, LocalAttributes attributes)
    {
        IEnumerable<string> options = call.Arguments.Where(word => word.StartsWith('-')).Select(word => word.Split('=')[0]);
        string text = PlainText.Shorten(PlainText.Line(string.Join(' ', options.Prepend(call.Tool))), CallLengthMax);
        return new(
            attributes.WriteOwn(AttributeNames.Unsupported + call.Id, text), ToolResult.Usage,
            Error: $"{text}: Quorate does not support this call\n");
    }
}
