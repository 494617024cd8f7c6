using System.Text.RegularExpressions;
using System.Xml.Linq;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Tests.Unit.Model;

namespace Quorate.Tests.Unit.House;

public sealed class When_cluster_conf_is_documented
{
    private static readonly string Page = File.ReadAllText(Path.Combine(Repository.Root, "docs", "cluster-conf.md"));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_tables_list_exactly_the_known_names(bool hasEffect)
    {
        string[] documented =
        [
            .. from row in Page.Split("## Settings without effect")[hasEffect ? 0 : 1].Split('\n')
               where row.StartsWith("| `", StringComparison.Ordinal)
               from element in Names(row.Split('|')[1])
               from attribute in Names(row.Split('|')[2]).DefaultIfEmpty("")
               select $"{element} {attribute}",
        ];
        string[] known = [.. Known().Where(name => name.HasEffect == hasEffect).Select(name => name.Name)];

        Findings.AssertNone("Add these to docs/cluster-conf.md.", known.Except(documented));
        Findings.AssertNone("Remove these from docs/cluster-conf.md.", documented.Except(known));
    }

    [Fact]
    public void The_example_is_clean() => Assert.Empty(Conf.Read(Page.Split("```xml")[1].Split("```")[0]).Diagnostics);

    [Fact]
    public void Each_fragment_of_the_manual_is_clean_in_a_cluster()
    {
        string[] fragments =
        [
            .. from page in Directory.GetFiles(Path.Combine(Repository.Root, "docs"), "*.md")
               from block in Regex.Matches(File.ReadAllText(page), "(?s)```xml\n(?!<cluster )(.*?)```")
               select block.Groups[1].Value,
        ];

        Assert.NotEmpty(fragments);
        Findings.AssertNone(
            "Correct these fragments.",
            from fragment in fragments
            from found in Conf.Read(Complete(fragment)).Diagnostics
            where found.Code != ProblemCode.NoFenceDevice
            select $"{found}\n{fragment}");
    }

    [Fact]
    public void The_shipped_configurations_have_no_finding_but_a_missing_fence_device()
    {
        string[] texts = [.. Repository.Files(".conf").Select(File.ReadAllText).Where(text => text.Contains("<cluster "))];

        Assert.NotEmpty(texts);
        Assert.All(texts.SelectMany(text => Conf.Read(text).Diagnostics), found => Assert.Equal(ProblemCode.NoFenceDevice, found.Code));
    }

    /// <summary>Adds three nodes, and the services that the fragment only names.</summary>
    private static string Complete(string fragment)
    {
        XElement[] parts = [.. XElement.Parse($"<all>{fragment.Replace("...", "", StringComparison.Ordinal)}</all>").Elements()];
        IEnumerable<XElement> Named(string name) => parts.Where(part => part.Name == name);
        static XElement Node(int id) => new("clusternode", new XAttribute("name", $"n{id}"), new XAttribute("nodeid", id));
        IEnumerable<XElement> services = Regex.Matches(fragment, @"(?:depend|(?:dependency|target) name)=""(\w+)""")
            .Select(match => match.Groups[1].Value).Distinct().Select(name => new XElement("service", new XAttribute("name", name)));
        return Conf.Cluster(string.Concat(
            new XElement("clusternodes", Named("clusternode").DefaultIfEmpty(Node(1)), Node(2), Node(3)),
            Named("quorumd").SingleOrDefault(),
            new XElement("rm", parts.Except(Named("clusternode")).Except(Named("quorumd")), services)));
    }

    private static IEnumerable<string> Names(string cell) => Regex.Matches(cell, "`([^`]+)`").Select(match => match.Groups[1].Value);

    private static IEnumerable<(string Name, bool HasEffect)> Known() =>
    [
        .. Known(ClusterSchema.Cluster),
        .. Known(ClusterSchema.Action),
        .. ClusterSchema.TreeAttributes.Add("ref").Select(name => ($"TYPE {name}", true)),
        .. ResourceTypeCatalog.BuiltIn.Find("service")!.Parameters.Select(known => ($"service {known.Name}", known.NoEffect is null)),
    ];

    private static IEnumerable<(string Name, bool HasEffect)> Known(ElementSchema element) =>
    [
        .. element.Attributes.DefaultIfEmpty("").Select(name => ($"{element.Name} {name}", element.NoEffect is null)),
        .. element.Ignored.Keys.Select(name => ($"{element.Name} {name}", false)),
        .. element.Children.SelectMany(Known),
    ];
}
