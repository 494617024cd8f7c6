using System.Collections.Immutable;
using System.Xml.Linq;
using Quorate.Cli.Import;
using Quorate.Cli.Import.Cib;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core.Placement.Forecasts;
using Quorate.Tests.Unit.House;

namespace Quorate.Tests.Unit.Import;

/// <summary>The result of an import, for assertions.</summary>
internal sealed class ImportedCib(string cib, string? corosync = null)
{
    public static DateTimeOffset Now { get; } = new(2026, 6, 1, 0, 0, 0, TimeSpan.Zero);

    public PacemakerImport Import { get; } =
        PacemakerImport.Of(CibDocument.Parse(cib, Now), corosync is null ? null : CorosyncFile.Parse(corosync));

    public int ExitCode => Import.Report.ExitCode;

    public static ImportedCib OfCase(string name) => new(ReadCase(name));

    public static string ReadCase(string name) => File.ReadAllText(Path.Combine(Repository.Root, "tests/Unit/Import/cases", $"{name}.xml"));

    /// <summary>Nodes a, b and c, with a fence device unless the resources have one.</summary>
    public static ImportedCib Of(string resources, string constraints = "", string more = "", string options = "", string? corosync = null)
    {
        string device = resources.Contains("stonith", StringComparison.Ordinal) ? ""
            : Primitive("pdu", "stonith:fence_apc", "pcmk_host_map=a:1;b:2;c:3");
        return new($"""
            <cib><configuration>
              <crm_config>{Pairs("cluster_property_set", options)}</crm_config>
              <nodes><node id='1' uname='a'/><node id='2' uname='b'/><node id='3' uname='c'/></nodes>
              <resources>{device}{resources}</resources><constraints>{constraints}</constraints>{more}
            </configuration></cib>
            """, corosync);
    }

    /// <summary>Parameters and meta attributes are NAME=VALUE, separated by spaces. Each pair's id is its name.</summary>
    public static string Primitive(
        string id, string agent = "ocf:heartbeat:Dummy", string parameters = "", string meta = "", string operations = "") =>
        $"<primitive id='{id}' class='{agent.Split(':')[0]}' provider='{agent.Split(':')[^2]}' type='{agent.Split(':')[^1]}'>"
        + $"{Pairs("instance_attributes", parameters)}{Pairs("meta_attributes", meta)}<operations>{operations}</operations></primitive>";

    public static string Clone(string id, string primitive, string meta = "") =>
        $"<clone id='{id}'>{Pairs("meta_attributes", meta)}{primitive}</clone>";

    public static string Pairs(string kind, string pairs) =>
        $"<{kind}>" + string.Concat(pairs.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        .Select(pair => pair.Split('=', 2)).Select(pair => $"<nvpair id='{pair[0]}' name='{pair[0]}' value='{pair[1]}'/>")) + $"</{kind}>";

    public string[] Ids(FindingKind kind) =>
        [.. Import.Report.Findings.Where(found => found.Kind == kind).Select(found => found.Id).Distinct()];

    public XElement[] All(string kind) => [.. XElement.Parse(Import.Text).Descendants(kind)];

    public XElement Find(string kind, string name) => All(kind).Single(element => (string?)element.Attribute("name") == name);

    /// <summary>The attributes of an element except its name, as NAME=VALUE.</summary>
    public static string Describe(XElement element) =>
        string.Join(' ', element.Attributes().Where(given => given.Name != "name").Select(given => $"{given.Name}={given.Value}"));

    public string[] Resources(string service) =>
        [.. Find("service", service).Elements().Select(element => element.Attribute("name")!.Value)];

    /// <param name="down">The node that is down, or an empty string.</param>
    /// <param name="running">The owners before.</param>
    /// <param name="attributes">NODE:NAME=VALUE, separated by spaces.</param>
    public ImmutableDictionary<ServiceName,
    NodeName> Place(string down, ImmutableDictionary<ServiceName, NodeName> running, string attributes) =>
        OfflinePlanner.Plan(
                Import.Configuration!, down.Length == 0 ? [] : [new(down)], running,
                attributes.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(text => text.Split(':', '='))
                    .Select(parts => new NodeAttributeValue { Node = new(parts[0]), Name = parts[1], Value = parts[2] }))
            .Services.Where(plan => plan.Node is not null).ToImmutableDictionary(plan => plan.Service, plan => plan.Node!.Value);
}
