using System.Net;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Tests.Integration.Cli;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Scheduler;

/// <summary>Source: docs/status.md.</summary>
public sealed class When_health_is_requested(RealEngines servers) : IClassFixture<RealEngines>
{
    [Fact]
    public async Task The_load_balancers_route_responds_as_documented()
    {
        await using SchedulerCluster cluster = await StartAsync(null);
        await cluster.PostAsync("cold", "freeze", wait: 20);
        (string Path, int Status)[] expected =
        [
            ("web/health", 200), ("web/health?node=n1", 200), ("web/health?node=n2", 503), ("web/health?node=n9", 400),
            ("web/health?node=", 400), ("web/health?accept=fine", 400), ("cold/health", 200), ("cold/health?accept=ok", 503),
            ("spare/health", 503), ("spare/health?accept=ok,off", 200), ("nosuch/health", 404),
        ];

        foreach (HttpMethod method in (HttpMethod[])[HttpMethod.Get, HttpMethod.Head])
        {
            foreach ((string path, int status) in expected)
            {
                using HttpRequestMessage request = new(method, $"/api/services/{path}");
                using HttpResponseMessage response = await cluster.First.Http.SendAsync(request);
                Assert.Equal((method, path, (HttpStatusCode)status), (method, path, response.StatusCode));
            }
        }
        string listed = await cluster.First.Http.GetStringAsync("/api/services?health=degraded,off");
        Assert.Matches("^(?!.*service:web).*service:cold.*service:spare", listed);
    }

    [Fact]
    public async Task Wait_exits_as_documented()
    {
        await using SchedulerCluster cluster = await StartAsync(null);

        CommandEnd[] ends = await Task.WhenAll(
            WaitAsync(cluster, "web --node n1 --json"), WaitAsync(cluster, "spare --for down,off"),
            WaitAsync(cluster, "web --node n2 --timeout 0"), WaitAsync(cluster, "wbe --timeout 0"), WaitAsync(cluster, "web --for fine"),
            WaitAsync(cluster, "web --timeout x"), WaitAsync(cluster, "web --for off --node n1"));

        Assert.Equal([0, 0, 1, 1, 2, 2, 2], ends.Select(end => end.Code));
        Assert.Contains("\"health\": \"ok\"", ends[0].Output, StringComparison.Ordinal);
        Assert.Contains("service:web is ok (owner n1)", ends[2].Error, StringComparison.Ordinal);
        Assert.Contains("did you mean service:web", ends[3].Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task SQL_changes_in_the_same_transaction_as_HTTP()
    {
        await using SchedulerCluster cluster = await StartAsync(servers);
        await AssertSameAsync(cluster, "web", ServiceHealth.Ok);
        await AssertSameAsync(cluster, "spare", ServiceHealth.Off);

        await cluster.PostAsync("cold", "freeze", wait: 20);
        await AssertSameAsync(cluster, "cold", ServiceHealth.Degraded);

        await cluster.PublishMembershipAsync(isQuorate: false);
        await Eventually.HoldsAsync("quorum is lost", async () => (await cluster.GetAsync("web")).Health != ServiceHealth.Ok);
        await AssertSameAsync(cluster, "web", ServiceHealth.Unknown);
        await AssertSameAsync(cluster, "spare", ServiceHealth.Off);

        await cluster.ExecuteAsync("UPDATE scheduler_confirmation SET expires_at = 0");
        await AssertSameAsync(cluster, "spare", ServiceHealth.Unknown);
    }

    [Fact]
    public async Task A_damaged_row_becomes_unknown_in_SQL_too()
    {
        await using SchedulerCluster cluster = await StartAsync(servers);

        // The new version makes the scheduler read the row again, as it does after a restart.
        await cluster.ExecuteAsync(
            "UPDATE scheduler_service SET document = '{}', version = version + 1, verdict_version = version + 1 WHERE name = 'service:web'");

        Assert.Equal(ServiceHealth.Unknown, (await cluster.GetAsync("web")).Health);
        await cluster.First.Http.GetStringAsync(new Uri("/api/cluster", UriKind.Relative));
        cluster.Time.Advance(TimeSpan.FromMinutes(3));
        await cluster.First.Bus.TryPublishAsync(ReplicaReports.Current("q1"));
        await cluster.PassUntilAsync(
            "the verdict is withdrawn", async () => (await SqlAsync(cluster, "web")).EndsWith("unreadable", StringComparison.Ordinal));
    }

    /// <summary>A restore raises the version and leaves the verdict as it was. A row of an early release has none.</summary>
    [Theory]
    [InlineData("UPDATE scheduler_service SET version = version + 1")]
    [InlineData("UPDATE scheduler_service SET verdict = NULL, verdict_version = NULL")]
    [InlineData("UPDATE scheduler_membership SET verdicts_generation = generation - 1")]
    public async Task An_outdated_verdict_is_unknown_in_SQL_until_the_next_confirmation(string statement)
    {
        await using SchedulerCluster cluster = await StartAsync(servers);

        // One transaction, because the scheduler may write the verdict as soon as the statement commits.
        string health = await cluster.ScalarAsync<string>($"{statement}; {HealthQuery("web")}");

        Assert.StartsWith("unknown: an older scheduler", health, StringComparison.Ordinal);
        cluster.Time.Advance(TimeSpan.FromMinutes(3));
        await cluster.First.Bus.TryPublishAsync(ReplicaReports.Current("q1"));
        await cluster.PassUntilAsync(
            "the verdict is written", async () => (await SqlAsync(cluster, "web")).StartsWith("ok", StringComparison.Ordinal));
    }

    private static async Task<SchedulerCluster> StartAsync(RealEngines? engines)
    {
        SchedulerCluster cluster = await SchedulerCluster.StartAsync(engines, SchedulerCluster.Rm(
            """<service name="web" domain="order"/>""", """<service name="cold" domain="order"/>""",
            """<service name="spare" autostart="0"/>"""));
        await cluster.FormAsync();
        await cluster.UntilAsync("web", ServiceState.Started, "n1");
        await cluster.UntilAsync("cold", ServiceState.Started, "n1");
        await cluster.UntilAsync("spare", ServiceState.Disabled);
        await cluster.First.Bus.TryPublishAsync(ReplicaReports.Current("q1"));
        await cluster.PassUntilAsync("status is fresh", async () => (await cluster.GetAsync("web")).Freshness == Freshness.Fresh);
        return cluster;
    }

    private static async Task AssertSameAsync(SchedulerCluster cluster, string name, ServiceHealth health)
    {
        ServiceView service = await cluster.GetAsync(name);
        Assert.Equal(health, service.Health);
        Assert.Equal($"{health.ToString().ToLowerInvariant()}: {service.HealthReason}", await SqlAsync(cluster, name));
    }

    private static Task<string> SqlAsync(SchedulerCluster cluster, string name) => cluster.ScalarAsync<string>(HealthQuery(name));

    private static string HealthQuery(string name) =>
        $"SELECT health || ': ' || health_reason FROM quorate.services WHERE name = 'service:{name}'";

    private static Task<CommandEnd> WaitAsync(SchedulerCluster cluster, string arguments) => CommandProcess.RunAsync(
        new Dictionary<string, string> { ["QUORATE_API"] = $"{cluster.First.Http.BaseAddress}" }, ["wait", .. arguments.Split(' ')]);
}
