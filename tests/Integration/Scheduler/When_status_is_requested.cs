using System.Net.Http.Json;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Tests.Integration.Cli;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Scheduler;

/// <summary>Source: docs/status.md.</summary>
public sealed class When_status_is_requested(RealEngines servers) : IClassFixture<RealEngines>
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Every_view_goes_from_unknown_to_fresh_to_stale(bool isPostgreSql)
    {
        await using SchedulerCluster cluster = await StartAsync(isPostgreSql);
        await AssertViewsAsync(cluster, Freshness.Unknown);

        await ConfirmAsync(cluster);
        await AssertViewsAsync(cluster, Freshness.Fresh);

        cluster.Time.Advance(TimeSpan.FromMinutes(11));
        if (isPostgreSql)
        {
            // The server's clock cannot be advanced.
            await cluster.ExecuteAsync("UPDATE scheduler_confirmation SET expires_at = expires_at - 660000");
        }
        await AssertViewsAsync(cluster, Freshness.Stale);
    }

    [Fact]
    public async Task A_confirmation_counts_only_for_the_stored_generation()
    {
        await using SchedulerCluster cluster = await StartAsync(isPostgreSql: false);
        await PublishAsync(cluster, ReplicaReports.Current("q1") with { Stored = new() { Era = 1, Sequence = 1, Generation = 2 } });
        DateTimeOffset end = cluster.Time.GetUtcNow().AddSeconds(5);

        await cluster.PassUntilAsync("5 s have passed", () => cluster.Time.GetUtcNow() >= end);

        Assert.Equal(Freshness.Unknown, (await StatusAsync(cluster)).Freshness);
        await cluster.PublishMembershipAsync();
        await cluster.PassUntilAsync("status is fresh", async () => (await StatusAsync(cluster)).Freshness == Freshness.Fresh);
    }

    [Fact]
    public async Task Single_points_of_failure_are_named()
    {
        await using SchedulerCluster cluster = await StartAsync(isPostgreSql: true);
        cluster.Time.Advance(TimeSpan.FromSeconds(6));
        await ConfirmAsync(cluster);

        await cluster.PassUntilAsync(
            "the broker is up", async () => (await StatusAsync(cluster)).ControlPlane?.Brokers is [{ State: "up" }]);
        ClusterView status = await StatusAsync(cluster);

        // The quorum double counts as a second replica for a while after each of its responses.
        Assert.Equal(
            ["scheduler", "database", "broker"],
            status.Warnings?.Where(warning => warning is { Kind: "single-point-of-failure", Subject: not "quorum" })
                .Select(warning => warning.Subject));
    }

    [Fact]
    public async Task Without_the_database_it_shows_the_last_known_state_and_failsafe()
    {
        await using SchedulerCluster cluster = await StartAsync(isPostgreSql: true);
        await ConfirmAsync(cluster);
        string? database = new Npgsql.NpgsqlConnectionStringBuilder(cluster.Engines.Options.Database).Database;
        await servers.ExecuteOnPostgresAsync($"ALTER DATABASE {database} ALLOW_CONNECTIONS false");
        await servers.ExecuteOnPostgresAsync($"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '{database}'");

        await PublishAsync(cluster, ReplicaReports.Extending("q2"));
        ClusterView minority = await StatusAsync(cluster);
        await PublishAsync(cluster, ReplicaReports.Extending("q3"));
        CommandEnd majority = await QuorateAsync(cluster, "status");
        await servers.ExecuteOnPostgresAsync($"ALTER DATABASE {database} ALLOW_CONNECTIONS true");

        Assert.Equal((Freshness.Stale, "unreachable"), (minority.Freshness, minority.ControlPlane?.Database.State));
        Assert.NotEqual("active", minority.ControlPlane?.Failsafe);
        Assert.Equal(3, majority.Code);
        Assert.Matches(@"service:web +started \[stale\] +n1", majority.Output);
        Assert.Matches(@"Failsafe: +active \(extending the leases of n1\)", majority.Output);
    }

    [Fact]
    public async Task A_readable_database_is_degraded_while_no_replica_can_commit()
    {
        await using SchedulerCluster cluster = await StartAsync(isPostgreSql: false);

        await PublishAsync(cluster, ReplicaReports.Extending("q2"));
        await cluster.PassUntilAsync(
            "the database is degraded", async () => (await StatusAsync(cluster)).ControlPlane?.Database.State == "degraded");

        Assert.Contains((await StatusAsync(cluster)).Warnings ?? [], warning => warning.Kind == "database");
        await ConfirmAsync(cluster);
        Assert.Equal("up", (await StatusAsync(cluster)).ControlPlane?.Database.State);
    }

    private async Task<SchedulerCluster> StartAsync(bool isPostgreSql)
    {
        SchedulerCluster cluster = await SchedulerCluster.StartAsync(
            isPostgreSql ? servers : null, SchedulerCluster.Rm("""<service name="web" domain="order"/>"""));
        await cluster.FormAsync();
        await cluster.UntilAsync("web", ServiceState.Started, "n1");
        return cluster;
    }

    private static async Task PublishAsync(SchedulerCluster cluster, ArbiterSeen report)
    {
        Assert.True(await cluster.First.Bus.TryPublishAsync(report));
        await Eventually.HoldsAsync("the report arrived", async () =>
            (await StatusAsync(cluster)).ControlPlane?.QuorumReplicas.Any(replica => replica.Name == report.Replica) == true);
    }

    private static async Task ConfirmAsync(SchedulerCluster cluster)
    {
        await PublishAsync(cluster, ReplicaReports.Current("q1"));
        await cluster.PassUntilAsync("status is fresh", async () => (await StatusAsync(cluster)).Freshness == Freshness.Fresh);
    }

    private static async Task AssertViewsAsync(SchedulerCluster cluster, Freshness expected)
    {
        string word = expected.ToString().ToLowerInvariant();
        ClusterView status = await StatusAsync(cluster);
        Assert.Equal(expected, status.Freshness);
        Assert.Equal(expected == Freshness.Unknown, status.ConfirmedAt is null);
        Assert.All(status.Nodes, node => Assert.Equal(expected, node.Freshness));
        Assert.Equal(expected, (await cluster.GetAsync("web")).Freshness);
        Assert.Equal(expected == Freshness.Fresh ? 0 : 1, (await QuorateAsync(cluster, "clustat", "-Q")).Code);
        Assert.Contains(
            $"quorate_status_freshness{{state=\"{word}\"}} 1",
            await cluster.First.Http.GetStringAsync("/metrics"), StringComparison.Ordinal);
        foreach (string view in cluster.Engines.IsReal ? (string[])["cluster", "nodes", "services"] : [])
        {
            Assert.Equal(word, await cluster.ScalarAsync<string>($"SELECT freshness FROM quorate.{view}"));
        }
    }

    private static async Task<ClusterView> StatusAsync(SchedulerCluster cluster) =>
        Assert.IsType<ClusterView>(await cluster.First.Http.GetFromJsonAsync<ClusterView>("/api/status"));

    private static Task<CommandEnd> QuorateAsync(SchedulerCluster cluster, params string[] words) =>
        CommandProcess.RunAsync(new Dictionary<string, string> { ["QUORATE_API"] = $"{cluster.First.Http.BaseAddress}" }, words);
}
