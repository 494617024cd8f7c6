using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Quorate.Tests.EndToEnd.Labs;
using Quorate.Tests.Integration.Telemetry;

namespace Quorate.Tests.EndToEnd.Health;

/// <summary>Has promtool evaluate the shipped alert rules on what a lab's processes export, as if that lasted for 15 minutes.</summary>
internal sealed partial class AlertRules(Lab lab, HttpClient http)
{
    private const int Scrapes = 3;
    private const int Minutes = 15;
    private const string Firing = """count_over_time(ALERTS{alertstate="firing"}[1h])""";

    /// <summary>Scrapes the processes, and returns their series in the format of promtool.</summary>
    public async Task<IReadOnlyList<object>> ScrapeAsync(params IEnumerable<string> processes)
    {
        List<(string Series, bool IsGauge, double Value)> samples = [];
        foreach (string process in Enumerable.Repeat(processes, Scrapes).SelectMany(round => round))
        {
            ScrapedPage page = ScrapedPage.Read(await http.GetStringAsync(new Uri($"{AddressOf(process)}/metrics")));
            samples.AddRange(page.Samples.Select(sample => (
                $"{sample.Name}{{job=\"lab\",instance=\"{process}\"{string.Concat(sample.Labels.Select(Label))}}}",
                page.Types.GetValueOrDefault(sample.Name) == "gauge", sample.Value)));
        }

        // A gauge repeats its values. A counter rises from zero, so that the rules see what it has counted since the start.
        return
        [
            .. samples.GroupBy(sample => (sample.Series, sample.IsGauge), sample => sample.Value).Select(series => new
            {
                series = series.Key.Series,
                values = string.Join(' ', Enumerable.Range(0, Minutes + 1)
                    .Select(minute => series.Key.IsGauge ? series.ElementAt(minute % series.Count()) : minute == 0 ? 0 : series.Max())
                    .Select(value => value.ToString("0.###", CultureInfo.InvariantCulture))),
            }),
        ];
    }

    /// <summary>Fails unless, of the alerts whose names match a pattern, exactly the expected ones fire.</summary>
    public async Task AssertFiringAsync(IReadOnlyList<object> series, string pattern, params string[] expected)
    {
        object check = new
        {
            expr = $"group by (alertname) ({Firing.Replace("{", $"{{alertname=~\"{pattern}\",", StringComparison.Ordinal)})",
            eval_time = $"{Minutes}m",
            exp_samples = expected.Select(name => new { labels = $"{{alertname=\"{name}\"}}", value = 1 }),
        };
        string file = lab.FileCalled($"alerts-{Guid.NewGuid():N}.json");
        await File.WriteAllTextAsync(file, JsonSerializer.Serialize(new
        {
            rule_files = (string[])[Path.Combine(Lab.Root, "deploy", "prometheus", "quorate-alerts.yml")],
            evaluation_interval = "1m",
            tests = (object[])[new { interval = "1m", input_series = series, promql_expr_test = (object[])[check] }],
        }));
        (await lab.ProgramAsync("/usr/bin/promtool", "test", "rules", file)).MustSucceed();
    }

    private static string Label(KeyValuePair<string, string> label) => $",{label.Key}={JsonSerializer.Serialize(label.Value)}";

    /// <summary>A node listens on a port that the system chose.</summary>
    private string AddressOf(string process) => process.StartsWith('n')
        ? Listening().Match(File.ReadAllText(lab.FileCalled($"log/{process}.log"))).Groups[1].Value
        : lab.AddressOf(process);

    [GeneratedRegex(@"Now listening on: (http://\S+)", RegexOptions.RightToLeft)]
    private static partial Regex Listening();
}
