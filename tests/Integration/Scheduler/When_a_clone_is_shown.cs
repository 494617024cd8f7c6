using System.Net.Http.Json;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Telemetry;

namespace Quorate.Tests.Integration.Scheduler;

public sealed class When_a_clone_is_shown() : A_scheduler(null)
{
    private const string NoScores = "no instance can be promoted: n1: its agent has set no promotion score; n2: ";

    private HttpClient Http => Cluster.First.Http;

    [Fact]
    public async Task Every_interface_explains_a_missing_primary()
    {
        await FormAsync();

        await Cluster.PassUntilAsync(
            "status gives the reason",
            async () => (await Cluster.GetAsync("primary:db")).HealthReason?.StartsWith(NoScores, StringComparison.Ordinal) == true);

        Assert.StartsWith(NoScores, (await GetAsync<PlacementView>("services/primary:db/why")).Reason, StringComparison.Ordinal);
        Assert.Equal("it needs primary:db, which is not started", (await GetAsync<PlacementView>("services/ip/why")).Reason);
        SimulationView future = (await GetAsync<CommandPreview>("preview?command=unlock")).Simulation;
        Assert.StartsWith(NoScores, future.Services.Single(service => service.Name.Type == "primary").Reason, StringComparison.Ordinal);
        string page = await Http.GetStringAsync("dashboard/pages/service?name=clone:db@n1");
        Assert.Contains("no instance is promoted", page, StringComparison.Ordinal);
        Assert.Equal(
            (3, 0, 1), (await CountAsync("instance", "ok"), await CountAsync("primary", "ok"), await CountAsync("primary", "down")));
    }

    [Fact]
    public async Task The_dashboard_and_the_metrics_show_the_primary_and_the_attributes()
    {
        await FormAsync();
        await Cluster.SetAttributeAsync("n2", "site?value=%3Ceast%3E");

        await Cluster.PromoteAsync("n2");

        string clone = (await Http.GetStringAsync("dashboard/pages/service?name=primary:db")).Split("id=\"clone\"")[1].Split("</ul>")[0];
        Assert.Equal(
            ["on n2", "replica", "promoted", "replica"], clone.Split("class=\"muted\">").Skip(1).Select(cell => cell.Split('<')[0]));
        Assert.Contains("&lt;east&gt;", await Http.GetStringAsync("dashboard/pages/node?name=n2"), StringComparison.Ordinal);
        Assert.DoesNotContain("east", await Http.GetStringAsync("dashboard/pages/node?name=n1"), StringComparison.Ordinal);
        await Eventually.HoldsAsync("the primary is counted", async () => await CountAsync("primary", "ok") == 1);
    }

    [Fact]
    public async Task Its_name_stands_for_its_members()
    {
        await FormAsync();

        SimulationView future = (await GetAsync<CommandPreview>("preview?command=disable&service=clone:db")).Simulation;
        PlacementView why = await GetAsync<PlacementView>("services/clone:db/why");

        Assert.Equal(["stop", "stop", "stop"], Enumerable.Range(1, 3).Select(id => future.Of($"clone:db@n{id}")));
        Assert.Equal(("clone:db", "primary:db"), (why.Service.Name.Value, why.Member?.Name.Value));
    }

    private async Task<double> CountAsync(string role, string health) => ScrapedPage.Read(await Http.GetStringAsync("metrics"))
        .ValueOf("quorate_clone_members", ("clone", "db"), ("role", role), ("health", health));

    private async Task<T> GetAsync<T>(string path) => Assert.IsType<T>(await Http.GetFromJsonAsync<T>($"api/{path}"));

    private async Task FormAsync()
    {
        await StartAsync(ClonedDatabase.Clone, """<service name="ip" depend="primary:db"/>""");
        await Cluster.FormWithCloneAsync();
        Assert.True(await Cluster.First.Bus.TryPublishAsync(ReplicaReports.Current("q1")));
        await Cluster.PassUntilAsync("status is fresh", async () => (await Cluster.GetAsync("ip")).Freshness == Freshness.Fresh);
    }
}
