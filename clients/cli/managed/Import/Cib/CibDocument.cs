using System.Collections.Immutable;
using System.Xml;
using System.Xml.Linq;
using Quorate.Model;

namespace Quorate.Cli.Import.Cib;

/// <summary>A cluster node, or a remote or guest node.</summary>
internal sealed record CibNode(string Id, string Name, bool IsRemote, Options Permanent, Options Transient, Options Utilization);

/// <summary>A CIB with its nodes and cluster options.</summary>
internal sealed class CibDocument
{
    private static readonly string[] BuiltInAttributes = ["#uname", "#id", "#kind", "#cluster-name", "#site-name"];

    private readonly ILookup<(XName, string?), XElement> _elements;

    private CibDocument(XElement configuration, DateTimeOffset now)
    {
        (Configuration, Now) = (configuration, now);
        _elements = configuration.Descendants().ToLookup(element => (element.Name, element.Text("id")));
        Properties = Read(Section("crm_config").Where(set => set.Name == "cluster_property_set"));
        Nodes = [.. ReadNodes().DistinctBy(node => node.Name)];
        ClusterNodes = [.. Nodes.Where(node => !node.IsRemote)];
    }

    public XElement Configuration { get; }

    /// <summary>The time at which rules on dates are evaluated.</summary>
    public DateTimeOffset Now { get; }

    public Options Properties { get; }

    public ImmutableArray<CibNode> Nodes { get; }

    public ImmutableArray<CibNode> ClusterNodes { get; }

    public bool IsFencingEnabled => Properties.Flag("fencing-enabled", "stonith-enabled") ?? true;

    public bool UsesUtilization => Properties["placement-strategy"] is not (null or "default");

    private IEnumerable<XElement> NodeStates => Configuration.Parent?.Elements("status").Elements("node_state") ?? [];

    /// <summary>Reads a whole CIB, or its configuration section.</summary>
    /// <exception cref="XmlException">The text is not XML, or has no configuration with nodes.</exception>
    public static CibDocument Parse(string text, DateTimeOffset now)
    {
        if (text.AsSpan().TrimStart() is [not '<', ..])
        {
            throw new XmlException(text.Contains("\0ustar", StringComparison.Ordinal)
                ? "this is an archive; unpack it with tar -xf, and import its cib.xml with --corosync corosync.conf"
                : "this is not XML, and the text of pcs or crm cannot be imported; on a cluster node, run: cibadmin --query >cib.xml");
        }

        XElement? root = BoundedXml.Load(text, new() { DtdProcessing = DtdProcessing.Prohibit, IgnoreWhitespace = true });
        XElement configuration = root?.DescendantsAndSelf("configuration").FirstOrDefault()
            ?? throw new XmlException("there is no <configuration>; use the output of cibadmin --query");
        return new CibDocument(configuration, now) is { ClusterNodes.IsEmpty: false } cib ? cib
            : throw new XmlException("it names no cluster node; use the output of cibadmin --query on a running cluster");
    }

    public IEnumerable<XElement> Section(string name) => Configuration.Elements(name).Elements();

    public XElement? Find(XName kind, string? id) => id is null ? null : _elements[(kind, id)].FirstOrDefault();

    /// <summary>The element that an <c>id-ref</c> names, or the element itself; null if the reference is broken.</summary>
    public XElement? Resolve(XElement element) => element.Text("id-ref") is { } id ? Find(element.Name, id) : element;

    /// <summary>True for a node attribute that changes only with the configuration.</summary>
    public bool IsFixed(string name) => BuiltInAttributes.Contains(name)
        || (Nodes.Any(node => node.Permanent[name] is not null) && Nodes.All(node => node.Transient[name] is null));

    public string? ValueOf(CibNode node, string name) => name switch
    {
        "#uname" => node.Name,
        "#id" => node.Id,
        "#kind" => node.IsRemote ? "remote" : "cluster",
        "#cluster-name" => Properties["cluster-name"],
        "#site-name" => node.Permanent["site-name"] ?? Properties["cluster-name"],
        _ => node.Transient[name] ?? node.Permanent[name],
    };

    /// <summary>Where the status section has each resource running, and in which role.</summary>
    public IEnumerable<(string Resource, string Node, Role Role)> Running() =>
        from state in NodeStates
        from resource in state.Descendants("lrm_resource")
        let role = resource.Elements("lrm_rsc_op").OrderBy(operation => CibText.Score(operation.Text("call-id")))
            .Select(RoleAfter).LastOrDefault(known => known is not null)
        where role is not (null or Role.Stopped)
        select (resource.Id().Split(':')[0], state.Text("uname") ?? state.Id(), role.GetValueOrDefault());

    private static Role? RoleAfter(XElement operation) => (operation.Text("operation"), operation.Text("rc-code")) switch
    {
        ("promote", "0") or ("monitor", "8") => Role.Promoted,
        ("start" or "demote" or "monitor" or "migrate_from", "0") => Role.Started,
        ("stop" or "migrate_to", "0") or ("monitor", "7") => Role.Stopped,
        _ => null,
    };

    private Options Read(IEnumerable<XElement> sets) =>
        Options.Of(this, sets, rule => new RuleEvaluation(this).Evaluate(rule, null).IsTrue);

    private IEnumerable<CibNode> ReadNodes()
    {
        List<XElement> primitives = [.. Section("resources").DescendantsAndSelf("primitive")];
        HashSet<string> remote =
        [
            .. primitives.Where(primitive => (primitive.Text("provider"), primitive.Text("type")) is ("pacemaker", "remote"))
            .Select(CibText.Id),
            .. primitives.Select(primitive => Read(primitive.Elements("meta_attributes"))["remote-node"]).OfType<string>(),
        ];
        IEnumerable<XElement> implied =
            remote.Order(StringComparer.Ordinal).Select(name => new XElement("node", new XAttribute("id", name)));
        return from node in Section("nodes").Concat(implied)
               let name = node.Text("uname") ?? node.Id()
               let state = NodeStates.Where(state => state.Id() == node.Id()).Elements("transient_attributes")
               select new CibNode(
                   node.Id(), name, node.Text("type") is "remote" or "ping" || remote.Contains(name),
                   Read(node.Elements("instance_attributes")), Read(state.Elements("instance_attributes")),
                   Read(node.Elements("utilization")));
    }
}
