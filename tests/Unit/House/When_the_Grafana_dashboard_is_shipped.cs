using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorate.Hosting.Telemetry.Metrics;

namespace Quorate.Tests.Unit.House;

public sealed partial class When_the_Grafana_dashboard_is_shipped
{
    [Fact]
    public void It_shows_every_metric_and_uses_only_existing_labels()
    {
        JsonNode dashboard = JsonNode.Parse(File.ReadAllText(Path.Combine(Repository.Root, "deploy", "grafana", "quorate.json")))!;

        ILookup<string, string> queries = dashboard["panels"]!.AsArray().SelectMany(panel => panel!["targets"]!.AsArray())
            .Select(target => $"{target!["expr"]} {target["legendFormat"]}").ToLookup(query => Metric().Match(query).Value);

        Assert.Equal(MetricCatalogue.All.Select(metric => metric.PrometheusName).Order(), queries.Select(group => group.Key).Order());
        Assert.All(MetricCatalogue.All, metric => Assert.Empty(queries[metric.PrometheusName]
            .SelectMany(query => Label().Matches(query)).Select(label => label.Value).Except([.. metric.Labels, "job", "instance", "le"])));
    }

    [GeneratedRegex(@"quorate_\w+?(?=(_bucket|_count)?\{)")]
    private static partial Regex Metric();

    [GeneratedRegex(@"\w+(?=[=!][~""]|\}\})|(?<=by \([^)]*)\w+")]
    private static partial Regex Label();
}
