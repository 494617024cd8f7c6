using System.Globalization;
using Quorate.Model.Resources;

namespace Quorate.Tests.Unit.House;

/// <summary>
/// docs/resource-types.md gives the attributes, defaults and timeouts of each type.
/// It is made from the rule files; <c>QUORATE_REWRITE=1</c> writes it anew.
/// </summary>
public sealed class When_the_resource_types_are_documented
{
    private const string Introduction = """
        # Resource types

        The types of rgmanager keep their names and attributes. To use any other OCF agent, write
        `<ocf agent="heartbeat:nginx" name="web" configfile="/etc/nginx/nginx.conf"/>`. `quorate agents describe` prints the attributes of a
        type or an agent. This page is generated from the [rule files](../libraries/agents/README.md), which also name each type's agent.

        ## Attributes

        The first attribute names the resource. Required ones are bold, and defaults are in parentheses. The last column names the real
        software that the tests run the type against, if any. [cluster.conf](cluster-conf.md#services) has the attributes of services and
        clones, which a `vm` takes too.

        | Type | Attributes | Tested with |
        |---|---|---|
        """;

    private const string Timeouts = """
        ## Timeouts

        These defaults are in seconds. The interval is that of the most frequent check. To change a value, give the resource an
        [`<action>`](cluster-conf.md#resources), or run for example `quorate resource set web fs:web stop.timeout=5m status.interval=10s`.
        A `systemd` unit has its own timeouts, and those of a daemon type grow to cover its `startup_wait` and `shutdown_wait`.

        | Type | Start | Stop | Check interval |
        |---|---|---|---|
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
        ResourceType[] types =
        [
            .. ResourceTypeCatalog.BuiltIn.Types.Where(type => type.Name is not ("service" or "clone"))
                .OrderBy(type => type.Name, StringComparer.Ordinal),
        ];
        var attributes = types.Select(type => $"| `{type.Name}` | {string.Join(", ", Attributes(type))} | {type.TestedWith} |");
        var timeouts = types.Where(type => type.Agent is not { Class: AgentClass.Group }).GroupBy(Times, type => $"`{type.Name}`")
            .Select(same => $"| {string.Join(", ", same)} | {same.Key} |");
        var sections = types.GroupBy(type => string.Join("\n- ", Remarks(type)), type => type.Name).Where(same => same.Key.Length > 0)
            .Select(same => $"\n## {string.Join(", ", same)}\n\n- {same.Key}");
        return string.Join('\n', [Introduction, .. attributes, "", Timeouts, .. timeouts, .. sections, ""]);
    }

    private static string[] Remarks(ResourceType type) =>
    [
        .. type.Notes,
        .. type.Parameters.Where(each => each.Handled is not null).Select(each => $"`{each.Name}`: {each.Handled}."),
        .. type.Parameters.Where(each => each.NoEffect is not null).Select(each => $"`{each.Name}` has no effect: {each.NoEffect}."),
    ];

    private static IEnumerable<string> Attributes(ResourceType type) =>
        from parameter in type.Parameters
        where parameter.NoEffect is null && !NotForAgents.Contains(parameter.Name) && !IsOfServices(type, parameter)
        let name = parameter.IsRequired ? $"**`{parameter.Name}`**" : $"`{parameter.Name}`"
        select string.IsNullOrEmpty(parameter.Default) ? name : $"{name} (`{parameter.Default}`)";

    private static string Times(ResourceType type) => string.Join(
        " | ",
        Shortest(type.Actions.Where(action => action.Name == "start").Select(action => action.Timeout)),
        Shortest(type.Actions.Where(action => action.Name == "stop").Select(action => action.Timeout)),
        Shortest(type.Actions.Select(action => action.Interval)));

    private static string? Shortest(IEnumerable<TimeSpan> times) =>
        times.Where(time => time > TimeSpan.Zero).Min(time => (double?)time.TotalSeconds)?.ToString(CultureInfo.InvariantCulture);

    private static bool IsOfServices(ResourceType type, ResourceParameter parameter) => type.Name == "vm" && !parameter.IsPrimary
        && ResourceTypeCatalog.BuiltIn.Types.Single(other => other.Name == "service").Parameters.Any(its => its.Name == parameter.Name);
}
