using System.Collections.Immutable;
using System.Xml.Linq;
using Quorate.Machine.Core.Pair;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;
using Quorate.Model.Resources;

namespace Quorate.Machine.Core.Layout;

/// <summary>Edits the nodes of a cluster.conf. An edit that changes nothing returns the same text.</summary>
internal static class NodeList
{
    private const int TokenMilliseconds = 3000;

    public static string Create(string name, IReadOnlyList<string> nodes) => new XElement(
        "cluster", new XAttribute("name", name), new XAttribute("config_version", 1),
        new XElement("totem", new XAttribute("token", TokenMilliseconds)),
        nodes.Count == 2 ? new XElement("cman", new XAttribute("two_node", 1), new XAttribute("expected_votes", 1)) : null,
        new XElement("clusternodes", nodes.Select((node, index) => Element(node, index + 1))),
        new XElement("rm", "\n  ")) + "\n";

    public static bool Contains(string text, string node) => Read(text).Nodes.Any(known => known.Name.Value == node);

    /// <summary>Null if the file has no token, or is unusable.</summary>
    public static TimeSpan? FindToken(string text)
    {
        try
        {
            return Read(text).Quorum.Token;
        }
        catch (SetupException)
        {
            return null;
        }
    }

    public static bool HasTieBreaker(string text) => Read(text).Quorum.TieBreaker is not null;

    /// <summary>As far as the agents' names show. quorate-pair also reads their metadata.</summary>
    public static bool HasPowerDevices(string text) => Read(text).Nodes.All(node => node.FenceMethods.Any(CutsPower));

    /// <summary>Lets the first node win a fence race, unless a device has a delay already.</summary>
    public static string WithFenceDelay(string text)
    {
        ImmutableArray<ClusterNode> nodes = Read(text).Nodes;
        if (!HasPowerDevices(text) || nodes.SelectMany(node => node.FenceMethods.Where(CutsPower)).SelectMany(method => method.Devices)
            .Any(device => device.Options.ContainsKey("delay")))
        {
            return text;
        }

        string name = nodes[0].FenceMethods.First(CutsPower).Devices[0].Name;
        XDocument document = XDocument.Parse(text, LoadOptions.PreserveWhitespace);
        Nodes(document.Elements().Single()).Where(element => IsNamed(element, nodes[0].Name.Value)).Elements("fence").Descendants("device")
            .FirstOrDefault(device => IsNamed(device, name))?.SetAttributeValue("delay", PeerFencing.DelayDefault.TotalSeconds);
        return document.Declaration + document.ToString(SaveOptions.DisableFormatting);
    }

    /// <summary>Adds a node without a vote, so that quorum does not depend on it before it is online.</summary>
    public static string Add(string text, string node) => Contains(text, node) ? text : Edit(text, cluster =>
    {
        XElement added = Element(node, Read(text).Nodes.Max(known => known.Id) + 1);
        added.SetAttributeValue("votes", 0);
        XElement last = Nodes(cluster).Last();
        last.AddAfterSelf((last.PreviousNode as XText)?.Value, added);
    });

    /// <summary>A third node ends two_node, after which one vote is no quorum.</summary>
    /// <exception cref="SetupException">Adding a node would dissolve quorum.</exception>
    public static void RequireRoomForNode(string text, IEnumerable<string> online)
    {
        ClusterConfiguration cluster = Read(text);
        if (cluster is { Nodes.Length: 2, Quorum.VotesNeeded: 1 }
            && cluster.Nodes.Where(node => node.Votes > 0).Select(node => node.Name.Value).Except(online).ToList() is [var offline])
        {
            throw new SetupException(
                $"cannot add a third node while {offline} is offline, because the cluster would lose quorum. "
                + $"Start {offline}, or run on a server: quorate node remove {offline}");
        }
    }

    public static string GiveVote(string text, string node) =>
        !Read(text).Nodes.Any(known => known.Name.Value == node && known.Votes == 0) ? text
            : Edit(text, cluster => Nodes(cluster).Where(element => IsNamed(element, node)).Attributes("votes").Remove());

    public static string Remove(string text, string node) => !Contains(text, node) ? text : Edit(text, cluster =>
    {
        XElement[] named = [.. Nodes(cluster).Concat(cluster.Descendants("failoverdomainnode")).Where(element => IsNamed(element, node))];
        XElement[] ownDevices = [.. cluster.Elements("fencedevices").Elements()
            .Where(device => Use(named, device) && !Use(Nodes(cluster).Except(named), device))];
        foreach (XElement element in named.Concat(ownDevices))
        {
            if (element.Parent is { Name.LocalName: "failoverdomain" } domain && domain.Elements().Count() == 1)
            {
                throw new SetupException(
                    $"{node} is the only member of failover domain {domain.Attribute("name")?.Value}; change that first");
            }

            (element.PreviousNode as XText)?.Remove();
            element.Remove();
        }
    });

    private static bool Use(IEnumerable<XElement> nodes, XElement device) =>
        nodes.Descendants("device").Any(use => IsNamed(use, device.Attribute("name")?.Value ?? ""));

    private static bool CutsPower(FenceMethod method) => method.Devices.All(device => FenceClassifier.MayCutPower(device.Agent));

    private static string Edit(string text, Action<XElement> edit)
    {
        XDocument document = XDocument.Parse(text, LoadOptions.PreserveWhitespace);
        XElement cluster = document.Elements().Single();
        edit(cluster);
        cluster.SetAttributeValue("config_version", Read(text).Version + 1);
        bool isTwoNode = Nodes(cluster).Count() == 2 && cluster.Element("quorumd") is null
            && Nodes(cluster).All(element => element.Attribute("votes")?.Value is null or "1");
        if (isTwoNode && cluster.Element("cman") is null)
        {
            cluster.AddFirst((cluster.FirstNode as XText)?.Value, new XElement("cman"));
        }

        cluster.Element("cman")?.SetAttributeValue("two_node", isTwoNode ? "1" : null);
        cluster.Element("cman")?.SetAttributeValue("expected_votes", isTwoNode ? "1" : null);
        return document.Declaration + document.ToString(SaveOptions.DisableFormatting);
    }

    private static ClusterConfiguration Read(string text) =>
        ClusterConfigurationReader.Read(text, ResourceTypeCatalog.BuiltIn).Configuration
        ?? throw new SetupException("cannot read the active cluster.conf; check it with quorate validate");

    private static XElement Element(string node, int id) => new("clusternode", new XAttribute("name", node), new XAttribute("nodeid", id));

    private static IEnumerable<XElement> Nodes(XElement cluster) => cluster.Elements("clusternodes").Elements("clusternode");

    private static bool IsNamed(XElement element, string node) => element.Attribute("name")?.Value == node;
}
