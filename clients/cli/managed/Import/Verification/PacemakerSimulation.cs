using System.Collections.Immutable;
using System.Xml.Linq;
using Quorate.Cli.Import.Cib;
using Quorate.Machine.Service.Host;

namespace Quorate.Cli.Import.Verification;

/// <summary>A primitive that runs on a node.</summary>
internal sealed record Place(string Resource, string Node, bool IsPromoted);

/// <summary>The state from which Pacemaker is asked.</summary>
/// <param name="Down">The node that is down, if any.</param>
/// <param name="Running">What runs.</param>
/// <param name="Stickiness">That of each primitive.</param>
internal sealed record Situation(string? Down, ImmutableHashSet<Place> Running, IReadOnlyDictionary<string, int> Stickiness);

/// <summary>Asks <c>crm_simulate</c> where Pacemaker would run the resources. It works on files, and contacts no cluster.</summary>
internal sealed class PacemakerSimulation(
    CibDocument cib, IReadOnlyList<Primitive> primitives, IReadOnlyList<(CibNode Node, string Name, string Value)> attributes,
    string program)
{
    private static readonly TimeSpan TimeMax = TimeSpan.FromMinutes(2);

    /// <exception cref="SetupException">The program failed.</exception>
    public async Task<ImmutableHashSet<Place>> PlaceAsync(Situation situation, CancellationToken cancellation)
    {
        // The directory is private, because the CIB has passwords.
        DirectoryInfo directory = Directory.CreateTempSubdirectory("quorate-import-");
        try
        {
            (string input, string output) = (Path.Combine(directory.FullName, "in.xml"), Path.Combine(directory.FullName, "out.xml"));
            await File.WriteAllTextAsync(input, Document(situation).ToString(), cancellation);
            await SystemProgram.RunAsync(
                ["env", $"TMPDIR={directory.FullName}", program, "--quiet", "--simulate", "--xml-file", input, "--save-output", output],
                cancellation, TimeMax);
            CibDocument result = CibDocument.Parse(await File.ReadAllTextAsync(output, cancellation), cib.Now);
            return [.. result.Running().Select(place => new Place(place.Resource, place.Node, place.Role == Role.Promoted))];
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    /// <summary>The configuration without standby, maintenance and fencing, and a status section for the situation.</summary>
    private XElement Document(Situation situation)
    {
        XElement configuration = new(cib.Configuration);
        configuration.Elements("nodes").Descendants("nvpair").Where(pair => pair.Text("name") is "standby" or "maintenance").Remove();
        configuration.Elements("crm_config").Remove();
        if (!configuration.Descendants("expression").Any(expression => expression.Text("value-source") == "param"))
        {
            // Pacemaker restarts a resource whose parameters do not match the digest in its history.
            configuration.Elements("resources").Descendants("instance_attributes").Remove();
        }

        (string, string)[] properties =
        [
            ("stonith-enabled", "false"), ("fencing-enabled", "false"), ("no-quorum-policy", "ignore"), ("maintenance-mode", "false"),
            .. cib.Properties.Pairs.Select(pair => (pair.Name, pair.Value)),
        ];
        configuration.AddFirst(
            new XElement("crm_config", Set("cluster_property_set", "options", properties.DistinctBy(pair => pair.Item1))));
        configuration.Descendants("primitive").GroupBy(CibText.Id).SelectMany(copies => copies.Skip(1)).Remove();
        configuration.Elements("resources").Elements()
            .Where(top => top.Name.LocalName is "group" or "clone" or "master" && !top.Descendants("primitive").Any()).Remove();
        foreach (XElement primitive in configuration.Descendants("primitive").ToList())
        {
            if (situation.Stickiness.TryGetValue(primitive.Id(), out int stickiness))
            {
                primitive.AddFirst(Set("meta_attributes", primitive.Id(), [("resource-stickiness", $"{stickiness}")]));
            }
        }

        // No schema is checked, so that the installed release can be older or newer than the CIB.
        return new(
            "cib", Attributes(("validate-with", "none"), ("admin_epoch", 0), ("epoch", 1), ("num_updates", 0), ("have-quorum", 1)),
            configuration, new XElement("status", cib.ClusterNodes.Select(node => State(node, situation))));
    }

    private XElement State(CibNode node, Situation situation) => node.Name == situation.Down
        ? new("node_state", Attributes(
            ("id", node.Id), ("uname", node.Name), ("in_ccm", false), ("crmd", "offline"), ("join", "down"), ("expected", "down")))
        : new(
            "node_state", Attributes(
                ("id", node.Id), ("uname", node.Name), ("in_ccm", true), ("crmd", "online"), ("join", "member"), ("expected", "member")),
            new XElement("transient_attributes", new XAttribute("id", node.Id), Set(
                "instance_attributes", $"status-{node.Id}",
                attributes.Where(given => given.Node == node).Select(given => (given.Name, given.Value)))),
            new XElement("lrm", new XAttribute("id", node.Id), new XElement(
                "lrm_resources",
                situation.Running.Where(place => place.Node == node.Name).OrderBy(place => place.Resource).Select(History))));

    private XElement History(Place place)
    {
        const string Key = "1:1:0:00000000-0000-0000-0000-000000000000";
        const string DigestOfNothing = "f2317cad3d54cec5d7d7aa7d0bf35cf8";
        Primitive primitive = primitives.First(known => known.Id == place.Resource);
        string operation = place.IsPromoted ? "promote" : "start";
        return new(
            "lrm_resource", Attributes(("id", primitive.Id), ("class", primitive.Class), ("type", primitive.Type)),
            primitive.Provider.Length > 0 ? new XAttribute("provider", primitive.Provider) : null,
            new XElement("lrm_rsc_op", Attributes(
                ("id", $"{primitive.Id}_last_0"), ("operation_key", $"{primitive.Id}_{operation}_0"), ("operation", operation),
                ("call-id", 1),
                ("rc-code", 0), ("op-status", 0), ("interval", 0), ("transition-key", Key), ("transition-magic", $"0:0;{Key}"),
                ("op-digest", DigestOfNothing))));
    }

    private static IEnumerable<XAttribute> Attributes(params (string Name, object Value)[] pairs) =>
        pairs.Select(pair => new XAttribute(pair.Name, pair.Value));

    private static XElement Set(string kind, string id, IEnumerable<(string Name, string Value)> pairs) => new(
        kind, Attributes(("id", $"quorate-{id}"), ("score", "INFINITY")),
        pairs.Select((pair, index) =>
            new XElement("nvpair", Attributes(("id", $"quorate-{id}-{index}"), ("name", pair.Name), ("value", pair.Value)))));
}
