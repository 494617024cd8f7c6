using System.Data.Common;
using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.RegularExpressions;
using Quorate.Tests.EndToEnd.Labs;
using Quorate.Tests.Integration.Injection;
using Quorate.Tests.Integration.Telemetry;

namespace Quorate.Tests.EndToEnd.Health;

/// <summary>Reads the health of a service through each interface of a lab, as text. The second scheduler serves HTTP.</summary>
internal sealed partial class HealthReaders(Lab lab, Outsider bus, HttpClient http)
{
    private static readonly string[] Values = ["ok", "degraded", "down", "unknown", "off"];

    /// <summary>What each interface reports. Metrics and the dashboard give no reason.</summary>
    /// <param name="name">The service, without its type.</param>
    /// <param name="hasDatabase">False leaves out the interfaces that report only an error without the database.</param>
    public async Task<IReadOnlyList<Reading>> ReadAllAsync(string name, bool hasDatabase)
    {
        IEnumerable<Task<Reading>> always =
            [StatusAsync(name), HttpStatusAsync(name), BalancerAsync(name), MetricAsync(name), DashboardAsync(name)];
        Reading[] readings = await Task.WhenAll(hasDatabase ? always.Concat([HttpServiceAsync(name), SqlAsync(name)]) : always);
        JsonElement cluster = (await bus.AskAsync("GetCluster", """{"includeControlPlane":true}""")).Body;
        return hasDatabase
            ? [.. readings, Find("bus", cluster, name), Of("bus", (await bus.AskAsync("GetService", $$"""{"service":"{{name}}"}""")).Body)]
            : [.. readings, Find("bus", cluster, name)];
    }

    public async Task<Reading> SqlAsync(string name)
    {
        string query = $"SELECT health, health_reason FROM quorate.services WHERE name = 'service:{name}'";
        string[] row = (await QueryAsync(query)).Split('|', 2);
        return new Reading("SQL", row[0], row[1]);
    }

    public async Task<string> QueryAsync(string query)
    {
        DbConnectionStringBuilder database = new() { ConnectionString = lab.Database };
        ProcessRun run = await lab.ProgramAsync(
            "/usr/bin/psql", "-X", "-A", "-t", "-h", $"{database["Host"]}", "-p", $"{database["Port"]}", "-U", $"{database["Username"]}",
            "-c", query, $"{database["Database"]}");
        return run.MustSucceed().Output.Trim();
    }

    public async Task<Reading> HttpStatusAsync(string name) =>
        Find("/api/status", await http.GetFromJsonAsync<JsonElement>(Address("api/status")), name);

    /// <summary>The nodes of n1 and n2 to which a load balancer would send the service's traffic.</summary>
    public async Task<string> BackendsAsync(string name) => string.Concat(await Task.WhenAll(((string[])["n1", "n2"]).Select(async node =>
    {
        using HttpResponseMessage response = await http.GetAsync(Address($"api/services/{name}/health?node={node}"));
        return response.IsSuccessStatusCode ? node : "";
    })));

    private async Task<Reading> StatusAsync(string name) =>
        Find("quorate status", JsonSerializer.Deserialize<JsonElement>((await lab.QuorateAsync("status", "--json")).Output), name);

    private async Task<Reading> HttpServiceAsync(string name) =>
        Of("/api/services", await http.GetFromJsonAsync<JsonElement>(Address($"api/services/{name}")));

    private async Task<Reading> BalancerAsync(string name)
    {
        using HttpResponseMessage response = await http.GetAsync(Address($"api/services/{name}/health"));
        Reading reading = Of("load balancer", await response.Content.ReadFromJsonAsync<JsonElement>());
        if (reading.Health != "unknown")
        {
            Assert.Equal(reading.Health is "ok" or "degraded" ? HttpStatusCode.OK : HttpStatusCode.ServiceUnavailable, response.StatusCode);
        }

        return reading;
    }

    private async Task<Reading> MetricAsync(string name) => new(
        "metric",
        string.Join(',', ScrapedPage.Read(await http.GetStringAsync(Address("metrics")))
            .Of("quorate_service_health", ("service", $"service:{name}")).Where(sample => sample.Value == 1)
            .Select(sample => sample.Labels["health"])),
        Reason: null);

    /// <summary>The health badge in the service's row of the overview.</summary>
    private async Task<Reading> DashboardAsync(string name)
    {
        string page = await http.GetStringAsync(Address("dashboard/pages/overview"));
        string row = page[page.IndexOf("id=\"services\"", StringComparison.Ordinal)..].Split("<tr")
            .Select(one => one.Split("</tr>")[0]).Single(one => one.Contains($">{name}</a>", StringComparison.Ordinal));
        return new("dashboard", string.Join(',', Badge().Matches(row).Select(badge => badge.Groups[1].Value).Intersect(Values)), null);
    }

    private Uri Address(string path) => new($"{lab.AddressOf("scheduler2")}/{path}");

    private static Reading Find(string source, JsonElement cluster, string name) => Of(
        source, cluster.GetProperty("services").EnumerateArray().Single(one => $"{one.GetProperty("name")}" == $"service:{name}"));

    private static Reading Of(string source, JsonElement service) =>
        new(source, $"{service.GetProperty("health")}", $"{service.GetProperty("healthReason")}");

    [GeneratedRegex("""class="badge[^>]*>(\w+)<""")]
    private static partial Regex Badge();

    internal sealed record Reading(string Source, string Health, string? Reason);
}
