using System.Text.RegularExpressions;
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
    public void The_shipped_configurations_have_no_finding_but_a_missing_fence_device()
    {
        string[] texts = [.. Repository.Files(".conf").Select(File.ReadAllText).Where(text => text.Contains("<cluster "))];

        Assert.NotEmpty(texts);
        Assert.All(texts.SelectMany(text => Conf.Read(text).Diagnostics), found => Assert.Equal(ProblemCode.NoFenceDevice, found.Code));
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
