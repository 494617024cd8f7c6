using System.Text;
using Quorate.Model.Resources;

namespace Quorate.Tests.Unit.House;

/// <summary>
/// docs/resource-types.md says of each type of rgmanager which agent runs it, which attribute becomes which parameter, and which stays behind.
/// It is made from the rule files; <c>QUORATE_REWRITE=1</c> writes it anew.
/// </summary>
public sealed class When_the_resource_types_are_documented
{
    private const string Introduction = """
        # Resource types

        This page is generated from the rule files in `libraries/agents/`.

        The types of rgmanager keep their names and attributes. Agents named `ocf:heartbeat` come from Debian's `resource-agents`;
        those named `ocf:quorate` are shipped with Quorate. Each type's section explains its ignored attributes.
        The last column names the real software that the tests run the type against. To use any other OCF agent, write
        `<ocf agent="heartbeat:nginx" name="web" configfile="/etc/nginx/nginx.conf"/>`, and any init script is `<script file="/etc/init.d/x"/>`.

        "In place of" refers to the copy in `/usr/lib/ocf`. The replacement receives every attribute. If you put an agent of that name
        in an earlier `--agents` directory, it runs instead, with the parameters in the third column, and the sections below do not apply.

        """;

    private static readonly string Document = Path.Combine(Repository.Root, "docs", "resource-types.md");

    /// <summary>Given by the tree or by the service, and for rgmanager's own agents only.</summary>
    private static readonly string[] NotForAgents = ["service_name", "nfslock", "svcname"];

    [Fact]
    public void The_document_says_what_the_rule_files_say()
    {
        string now = Describe();
        if (Environment.GetEnvironmentVariable("QUORATE_REWRITE") == "1")
        {
            File.WriteAllText(Document, now);
        }

        Assert.Equal(now, File.Exists(Document) ? File.ReadAllText(Document).ReplaceLineEndings("\n") : "");
    }

    private static string Describe()
    {
        StringBuilder text = new(Introduction.ReplaceLineEndings("\n") + "\n");
        text.Append("| Type | Agent | Attribute: agent parameter | Ignored attributes | Tested with |\n|---|---|---|---|---|\n");
        foreach (ResourceType type in ResourceTypeCatalog.BuiltIn.Types.OrderBy(type => type.Name, StringComparer.Ordinal))
        {
            text.Append($"| `{type.Name}` | {RunBy(type)} | {string.Join(", ", Becomes(type))} | {string.Join(", ", StaysBehind(type))} |");
            text.Append($" {type.TestedWith ?? (type.Agent is { Class: AgentClass.Group } ? "" : "no real software")} |\n");
        }

        var sections = ResourceTypeCatalog.BuiltIn.Types.OrderBy(type => type.Name, StringComparer.Ordinal)
            .GroupBy(type => string.Join("\n- ", Remarks(type)), type => type.Name).Where(section => section.Key.Length > 0);
        foreach (var section in sections)
        {
            text.Append($"\n## {string.Join(", ", section)}\n\n- {section.Key}\n");
        }

        return text.ToString();
    }

    private static string[] Remarks(ResourceType type) =>
    [
        .. type.Notes,
        .. type.Parameters.Where(each => each.Handled is not null).Select(each => $"`{each.Name}`: {each.Handled}."),
        .. type.Parameters.Where(each => each.NoEffect is not null).Select(each => $"`{each.Name}` has no effect: {each.NoEffect}."),
    ];

    private static string RunBy(ResourceType type) => type.Agent switch
    {
        null => "not supported",
        { Class: AgentClass.Group } => "none (groups other resources)",
        { Class: AgentClass.Lsb } => "the init script in `file`",
        { Class: AgentClass.Systemd } => "the systemd unit in `unit`",
        { AgentAttribute: { Length: > 0 } attribute } => $"the agent in `{attribute}`",
        { ReplacedBy: { } own } agent => $"ocf:quorate:{own}, in place of ocf:{agent.Provider}:{agent.Type}",
        { } agent => $"ocf:{agent.Provider}:{agent.Type}",
    };

    private static IEnumerable<string> Becomes(ResourceType type)
    {
        if (type.Agent is not { Class: AgentClass.Ocf } agent)
        {
            return [];
        }

        bool passesAll = agent.Maps.IsEmpty && agent.Splits.IsEmpty && agent.Joins.IsEmpty;
        return passesAll
            ? ["all, unchanged"]
            : [
                .. agent.Maps.Select(map => $"{map.Attribute}: {map.Parameter}{(map.IsDirectory ? " (its directory)" : "")}"),
                .. agent.Joins.Select(join => $"{join.First}{join.Separator}{join.Rest}: {join.Parameter}"),
                .. agent.Splits.Select(split => $"{split.Attribute}: {split.First}, {split.Rest}"),
                .. agent.FixedParameters.Select(parameter => $"{parameter.Key}={parameter.Value} unless set"),
            ];
    }

    private static IEnumerable<string> StaysBehind(ResourceType type)
    {
        if (type.Agent is not { Class: AgentClass.Ocf, ReplacedBy: null } agent
            || (agent.Maps.IsEmpty && agent.Splits.IsEmpty && agent.Joins.IsEmpty))
        {
            return type.Parameters.Where(parameter => parameter.NoEffect is not null).Select(parameter => parameter.Name);
        }

        HashSet<string> used =
        [
            .. NotForAgents, .. agent.Maps.Select(map => map.Attribute), .. agent.Splits.Select(split => split.Attribute),
            .. agent.Joins.SelectMany(join => new[] { join.First, join.Rest }),
            .. type.Parameters.Where(parameter => parameter.IsPrimary || parameter.Handled is not null).Select(parameter => parameter.Name),
        ];
        return type.Parameters.Select(parameter => parameter.Name).Where(name => !used.Contains(name) && !IsOfServices(type, name));
    }

    /// <summary>What the scheduler reads of a virtual machine, as of any service.</summary>
    private static bool IsOfServices(ResourceType type, string name) => type.Name == "vm"
        && name is "domain" or "autostart" or "exclusive" or "recovery" or "depend" or "depend_mode" or "max_restarts" or "restart_expire_time" or "on_stop_failure";
}
