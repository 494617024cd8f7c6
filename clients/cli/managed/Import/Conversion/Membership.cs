using System.Globalization;
using System.Xml.Linq;
using Quorate.Cli.Import.Cib;

namespace Quorate.Cli.Import.Conversion;

/// <summary>Converts the nodes, and the quorum settings of <c>corosync.conf</c>.</summary>
internal sealed class Membership(CibDocument cib, CorosyncFile? corosync, ImportReport report)
{
    private const string Source = CorosyncFindings.Source;

    /// <summary>The default of Corosync 3.1 and of <c>quorate init</c>.</summary>
    private const int TokenMin = 3000;

    private readonly CorosyncFile? _quorum = corosync?.Section("quorum");

    public string ClusterName => cib.Properties["cluster-name"] is { Length: > 0 } name ? name
        : corosync?.Section("totem")?["cluster_name"] is { Length: > 0 } other ? other : "quorate";

    public IEnumerable<XElement> Elements(FenceMethods fencing, Capacities capacities)
    {
        int token = NumberOf(corosync?.Section("totem")?["token"]) ?? TokenMin;
        if (token < TokenMin)
        {
            report.Differs(Source, $"the token is raised to {TokenMin} ms, because a node needs that long to renew its lease safely");
        }

        bool keepsIds = cib.ClusterNodes.All(node => NumberOf(node.Id) > 0);
        ReportNodes();
        return
        [
            new("totem", new XAttribute("token", Math.Max(token, TokenMin))),
            .. Quorum(),
            new("clusternodes", cib.ClusterNodes.Select((node, index) => new XElement(
                "clusternode", new XAttribute("name", node.Name), new XAttribute("nodeid", keepsIds ? node.Id : index + 1),
                NumberOf(Find(node)?["quorum_votes"]) is not (null or 1) and var votes ? new XAttribute("votes", votes) : null,
                capacities.Of(node), fencing.Of(node)))),
        ];
    }

    private static int? NumberOf(string? text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number : null;

    private IEnumerable<CorosyncFile> Listed => corosync?.Section("nodelist")?.Sections("node") ?? [];

    private CorosyncFile? Find(CibNode node) => Listed.FirstOrDefault(listed => IsSame(listed, node));

    private static bool IsSame(CorosyncFile listed, CibNode node) =>
        listed["name"] is { } name ? name == node.Name : listed["ring0_addr"] == node.Name || listed["nodeid"] == node.Id;

    private IEnumerable<XElement> Quorum()
    {
        int nodes = cib.ClusterNodes.Length;
        foreach (string option in (string[])["last_man_standing", "auto_tie_breaker", "allow_downscale"])
        {
            if (_quorum?[option] == "1")
            {
                report.Differs(Source, $"{option} is ignored: quorum needs more than half of all votes");
            }
        }

        bool isTwoNode = _quorum?["two_node"] == "1";
        if (_quorum?["wait_for_all"] == "1" && nodes > 2)
        {
            report.Differs(Source, "wait_for_all is ignored: a majority of the nodes can start the cluster");
        }

        if (_quorum?["wait_for_all"] == "0" && isTwoNode)
        {
            report.Differs(Source, "wait_for_all: 0 is ignored: a machine that boots alone may wait for its peer (see two-machines.md)");
        }

        if (NumberOf(_quorum?["expected_votes"]) is { } expected && expected != nodes)
        {
            report.Differs(Source, "expected_votes is ignored: quorum needs more than half of all votes");
        }

        if (_quorum?.Section("device") is { } device)
        {
            return [QuorumDevice.Convert(device, nodes, report)];
        }

        if (corosync is null)
        {
            report.Note(
                Source, $"it was not given, so {(nodes == 2 ? "two_node" : "quorum by majority")} and the default token are assumed");
        }
        else if (nodes == 2 && !isTwoNode && cib.Properties["no-quorum-policy"] != "ignore")
        {
            report.Differs(Source, "it lacks two_node, but either node now has quorum alone");
        }

        return nodes == 2 ? [new("cman", new XAttribute("two_node", 1), new XAttribute("expected_votes", 1))] : [];
    }

    private void ReportNodes()
    {
        if (corosync?.Section("totem")?.Sections("interface").Count() > 1)
        {
            report.Differs(Source, "Quorate uses one network; bond the links for redundancy");
        }

        foreach (CorosyncFile listed in Listed)
        {
            string name = listed["name"] ?? listed["ring0_addr"] ?? Source;
            if (cib.ClusterNodes.FirstOrDefault(node => IsSame(listed, node)) is not { } known)
            {
                report.Differs(name, $"it is in {Source} but not in the CIB, and is left out");
            }
            else if (listed["ring1_addr"] is not null)
            {
                report.Differs(known.Name, "Quorate uses one address, that of the node's name; bond the links for redundancy");
            }
            else if (listed["ring0_addr"] is { } address && address != known.Name)
            {
                report.Note(known.Name, $"Quorate uses the address of this name; let it resolve to {address} to stay on that network");
            }
        }
    }
}
