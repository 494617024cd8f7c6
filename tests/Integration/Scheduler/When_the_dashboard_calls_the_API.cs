using System.Net;
using System.Net.Http.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Tests.Integration.Scheduler;

public sealed class When_the_dashboard_calls_the_API() : A_scheduler(null)
{
    private HttpClient Http => Cluster.First.Http;

    [Fact]
    public async Task Every_command_has_a_preview_that_changes_nothing()
    {
        await FormAsync();
        (string Query, string Service, string Outcome)[] cases =
        [
            ("relocate&service=web&node=n3", "web", "move n3"), ("restart&service=web", "web", "restart n1"),
            ("disable&service=web", "web", "stop"), ("freeze&service=web", "web", "stay n1"),
            ("enable&service=off&node=n2", "off", "start n2"), ("migrate&service=vm:guest&node=n3", "vm:guest", "migrate n3"),
            ("drain&node=n1", "pinned", "refused"), ("drain&node=n2", "web", "stay n1"), ("maintenance-on", "web", "stay n1"),
            ("migrate&service=web&node=n3", "web", "refused"), ("fence&node=n1", "web", "move n2"),
            ("fence&node=n2", "web", "refused"), ("acknowledge-fence&node=n1", "web", "refused"),
        ];

        foreach ((string query, string service, string outcome) in cases)
        {
            CommandPreview preview = await GetAsync<CommandPreview>($"preview?command={query}");

            Assert.Equal((query, outcome), (query, preview.Refusal is null ? preview.Simulation.Of(service) : "refused"));
        }
        Assert.Empty(await GetAsync<OperationView[]>("operations"));
    }

    [Fact]
    public async Task Invalid_parameters_are_explained()
    {
        await FormAsync();
        (string Path, int Status, string Text)[] cases =
        [
            ("api/preview", 400, "one of enable"), ("api/preview?command=drain", 400, "parameter node"),
            ("api/preview?command=drain&node=n9", 404, "n9"), ("api/preview?command=restart&service=wbe", 404, "wbe"),
            ("api/timeline?minutes=1e99", 400, "minutes must"), ("dashboard/assets/none.js", 404, "no such file"),
            ("dashboard/pages/service?name=wbe", 200, "no service"), ("dashboard/pages/service?name=%00", 200, "Cannot show"),
            ("dashboard/pages/overview?skip=99", 200, "guest"), ("dashboard/pages/configuration?version=9", 200, "version 9"),
            ("dashboard/pages/node?name=n9", 200, "no node"), ("dashboard/pages/operation?id=none", 200, "no command has"),
            ("dashboard/pages/operations?before=none", 200, "before must"), ("dashboard/previews/resource?type=pi", 404, "type pi"),
            ("dashboard/previews/command?command=none", 400, "one of enable"),
        ];

        foreach ((string path, int status, string text) in cases)
        {
            using HttpResponseMessage response = await Http.GetAsync(path);

            Assert.Equal((path, status), (path, (int)response.StatusCode));
            Assert.Contains(text, await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task The_timeline_splits_a_failover_of_services_that_started_before_its_range()
    {
        await FormAsync();
        Cluster.Time.Advance(TimeSpan.FromMinutes(2));
        await Cluster.SetAsync("n1", NodeState.Lost);
        await Cluster.PassUntilAsync("the loss is stored", async () => (await GetAsync<TimelineView>("timeline")).Failovers.Count > 0);
        Assert.Null((await GetAsync<TimelineView>("timeline")).Failovers[0].FencedAt);
        Assert.Contains("service:web: unknown", await Http.GetStringAsync("dashboard/pages/overview"), StringComparison.Ordinal);
        Assert.Equal("move n2", (await GetAsync<CommandPreview>("preview?command=acknowledge-fence&node=n1")).Simulation.Of("web"));

        Cluster.Time.Advance(TimeSpan.FromSeconds(3));
        await Cluster.SetAsync("n1", NodeState.Fenced);
        await Cluster.UntilAsync("web", ServiceState.Started, "n2");
        await Cluster.UntilAsync("vm:guest", ServiceState.Started, "n2");

        TimelineView timeline = await GetAsync<TimelineView>("timeline?minutes=1");
        FailoverView failover = Assert.Single(timeline.Failovers);
        Assert.True(failover.FencedAt >= failover.LostAt.AddSeconds(3));
        Assert.Equal(["pinned ", "web n2", "guest n2"], failover.Services.Select(one => $"{one.Service.Name} {one.Node}"));
        Assert.Equal(
            ["online", "lost", "fenced"],
            timeline.Periods.Where(period => period is { Node.Value: "n1", Service: null }).Select(period => period.State));
    }

    [Fact]
    public async Task Commands_from_other_sites_are_refused_without_tokens()
    {
        await FormAsync();
        string own = Http.BaseAddress?.Authority ?? "";
        (string Origin, string Host, bool IsRefused)[] cases =
        [
            ("http://other.example", own, true), ("null", own, true), ("http://127.0.0.1:1", own, true),
            ("http://other.example", "other.example", true), ($"http://{own}", own, false),
        ];

        foreach ((string origin, string host, bool isRefused) in cases)
        {
            using HttpRequestMessage request = new(HttpMethod.Post, "api/services/web/freeze");
            request.Headers.Add("Origin", origin);
            request.Headers.Host = host;
            using HttpResponseMessage response = await Http.SendAsync(request);

            Assert.Equal(isRefused ? HttpStatusCode.Forbidden : HttpStatusCode.Accepted, response.StatusCode);
        }
    }

    [Fact]
    public async Task An_event_stream_ends_when_the_scheduler_stops()
    {
        await FormAsync();
        Http.DefaultRequestHeaders.Add("Accept", "text/event-stream");
        await using Stream events = await Http.GetStreamAsync("api/events");

        Cluster.First.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();

        await Assert.ThrowsAnyAsync<IOException>(() => events.CopyToAsync(Stream.Null).WaitAsync(TimeSpan.FromSeconds(20)));
    }

    private async Task<T> GetAsync<T>(string path) => Assert.IsType<T>(await Http.GetFromJsonAsync<T>($"api/{path}"));

    private async Task FormAsync()
    {
        await StartAsync(
            """<service name="web" domain="order"/><service name="pinned" domain="one"/>""",
            """<service name="off" autostart="0"/><vm name="guest" domain="stay"/>""");
        await Cluster.FormAsync();
        await Cluster.UntilAsync("off", ServiceState.Disabled);
        foreach (string service in new[] { "web", "pinned", "vm:guest" })
        {
            await Cluster.UntilAsync(service, ServiceState.Started, "n1");
        }
    }
}
