using System.Text.Json;
using System.Text.Json.Nodes;
using Dapper;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Npgsql;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Database;
using Quorate.Hosting.Settings;
using Quorate.Quorum.Core;
using Quorate.Quorum.Service;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Events;
using Quorate.Scheduler.Service.Store;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Quorum;
using Quorate.Tests.Integration.Scheduler;

namespace Quorate.Tests.Integration.Formats;

/// <summary>The current programs start on the database of a stopped cluster.</summary>
[Trait("Level", "2")]
public sealed class When_the_database_of_a_release_is_opened(RealEngines engines) : IClassFixture<RealEngines>
{
    public static TheoryData<string> Releases => [.. ReleaseFixture.Releases];

    [Theory, MemberData(nameof(Releases))]
    public async Task The_migrations_keep_every_value_of_every_row(string release)
    {
        using ReleaseFixture fixture = new(release);
        string setting = await fixture.LoadDatabaseAsync(engines);
        await using NpgsqlConnection connection = await ReleaseFixture.ConnectAsync(setting);
        Dictionary<string, string[]> tables = [];
        foreach (string table in await connection.QueryAsync<string>("SELECT tablename::text FROM pg_tables WHERE schemaname = 'public'"))
        {
            tables[table] = [.. await connection.QueryAsync<string>($"SELECT to_jsonb(stored)::text FROM {table} AS stored")];
        }

        await using IDatabase database = DatabaseFactory.Create(setting);
        await database.MigrateAsync(QuorumTables.Prefix, QuorumTables.Migrations);
        await database.MigrateAsync(SchedulerSchema.Owner, SchedulerSchema.Migrations);
        await database.MigrateAsync(EventOrdering.Owner, EventOrdering.Migrations);

        Assert.All(["quorum_lease", "quorum_fence_attempt", "scheduler_service", "scheduler_event"], name => Assert.NotEmpty(tables[name]));
        foreach ((string table, string[] rows) in tables)
        {
            Assert.Empty(await connection.QueryAsync<string>(
                $"SELECT former FROM unnest(@rows) AS former WHERE NOT EXISTS (SELECT FROM {table} t WHERE to_jsonb(t) @> former::jsonb)",
                new { rows }));
        }
    }

    [Theory, MemberData(nameof(Releases))]
    public async Task A_scheduler_reports_what_the_release_reported_in_the_API_and_the_SQL_views(string release)
    {
        using ReleaseFixture fixture = new(release);
        string database = await fixture.LoadDatabaseAsync(engines);
        await using NpgsqlConnection connection = await ReleaseFixture.ConnectAsync(database);
        string[] events = [.. await connection.QueryAsync<string>("SELECT text FROM scheduler_event ORDER BY transaction_id, id")];
        QuorateOptions options = new() { ConfigurationFile = fixture.ConfigurationFile, Database = database, Bus = "memory" };

        await using SchedulerReplica scheduler =
            await SchedulerReplica.StartAsync(options, new FakeTimeProvider(fixture.RestartTime), null, null, new QuorumDouble());

        foreach ((string route, JsonNode reported) in fixture.Reported)
        {
            JsonAssert.Keeps(reported, await GetAsync(scheduler, route), route);
        }

        Assert.Equal(events, Lines((await GetAsync(scheduler, "events?last=1000")).AsArray(), "text").Take(events.Length));
        Assert.Equal(await File.ReadAllTextAsync(fixture.ConfigurationFile), $"{(await GetAsync(scheduler, "config"))["text"]}");
        await AssertViewsAsync(fixture, connection);
        await AssertServiceRecordsAsync(connection);
        Assert.Empty(scheduler.Logs.From(LogLevel.Error));
    }

    [Theory, MemberData(nameof(Releases))]
    public async Task A_quorum_replica_knows_the_leases_and_admits_a_node_that_has_restarted(string release)
    {
        using ReleaseFixture fixture = new(release);
        string database = await fixture.LoadDatabaseAsync(engines);
        await using NpgsqlConnection connection = await ReleaseFixture.ConnectAsync(database);
        Incarnation fenced = new(await connection.QuerySingleAsync<string>("SELECT incarnation FROM quorum_fence WHERE node = 'n3'"));
        NodeHeartbeat Restarted(NodeHeartbeat beat) => beat with { ProvenEnded = [new(fixture.IncarnationOf("n1"))] };

        await using QuorumReplica replica = await QuorumReplica.StartAsync(
            database: database, state: fixture.PathOf("state/quorum1"), text: await File.ReadAllTextAsync(fixture.ConfigurationFile),
            change: services => ClockOf(services).SetUtcNow(fixture.RestartTime));
        await replica.PassAsync(100);

        LeaseStore leases = new(connection, null, replica.Database.Dialect);
        StateRow stored = await leases.ReadStateAsync();
        Assert.True(stored.State.IsTrusted);
        Assert.Equal("n3", Assert.Single(stored.State.Drained).Value);
        Assert.Equal(3, stored.Membership?.Nodes.Count(node => node.State == NodeState.Online));
        Assert.Equal(
            Lines(fixture.ReportedList("nodes"), "name", "incarnation"),
            (await leases.ReadCurrentAsync()).Where(row => row.State == LeaseState.Live).Select(row => $"{row.Node} {row.Incarnation}"));
        Assert.Equal(LeaseState.Fenced, (await leases.FindAsync(new("n3"), fenced))?.State);
        Assert.Equal(HeartbeatVerdict.Refused, (await replica.BeatAsync("n3", fenced.Value)).Verdict);
        await replica.BeatAsync("n1", "restarted", Restarted);
        await replica.PassAsync(200);
        Assert.Equal(HeartbeatVerdict.Granted, (await replica.BeatAsync("n1", "restarted", Restarted)).Verdict);
        Assert.Empty(replica.Logs.From(LogLevel.Critical));
    }

    private static async Task AssertViewsAsync(ReleaseFixture fixture, NpgsqlConnection connection)
    {
        Dictionary<string, JsonArray> views = [];
        foreach (string view in await connection.QueryAsync<string>("SELECT viewname::text FROM pg_views WHERE schemaname = 'quorate'"))
        {
            string rows = await connection.QuerySingleAsync<string>($"SELECT COALESCE(json_agg(v), '[]')::text FROM quorate.{view} v");
            views[view] = Assert.IsType<JsonArray>(JsonNode.Parse(rows));
        }

        IEnumerable<JsonNode?> history = fixture.Reported.Where(pair => pair.Key.StartsWith("services/", StringComparison.Ordinal))
            .SelectMany(pair => pair.Value.AsArray());
        Compare([fixture.Reported["cluster"]], "cluster", "name", "generation", "isQuorate:is_quorate", "votes");
        Compare(fixture.ReportedList("nodes"), "nodes", "name", "state", "incarnation", "isDrained:is_drained");
        Compare(fixture.ReportedList("services"), "services", "name", "state", "owner", "lastOwner:last_owner", "epoch", "flags");
        Compare(history, "transitions", "id", "from:from_state", "to:to_state", "owner", "epoch", "reason", "cause");
        Compare(fixture.Reported["operations"].AsArray(), "operations", "operation", "command", "service", "node", "code", "reasons");
        Compare(fixture.Reported["config/history"].AsArray(), "configurations", "version", "isInForce:is_in_force");
        // The configurations have fence passwords, so readers get other digests.
        Assert.Equal(
            (await connection.QueryAsync<StoredConfiguration>("SELECT text FROM scheduler_configuration"))
                .Select(stored => stored.Read()?.PublicDigest).Order(),
            Lines(views["configurations"], "digest").Order());
        Compare(fixture.Reported.GetValueOrDefault("attributes")?.AsArray() ?? [], "attributes", "node", "name", "value");
        Assert.NotEmpty(views["events"]);

        // A field is "NAME", or "NAME_IN_THE_API:COLUMN".
        void Compare(IEnumerable<JsonNode?> reported, string view, params string[] fields) => Assert.Equal(
            Lines(reported, [.. fields.Select(field => field.Split(':')[0])]).Order(),
            Lines(views[view], [.. fields.Select(field => field.Split(':')[^1])]).Order());
    }

    /// <summary>The API shows only a part of a service's record. The rest, such as bans, must survive the next write too.</summary>
    private static async Task AssertServiceRecordsAsync(NpgsqlConnection connection)
    {
        foreach ((string name, string document) in
            await connection.QueryAsync<(string, string)>("SELECT name, document FROM scheduler_service"))
        {
            StoredService? read = await ServiceStore.ReadAsync(connection, new(name), CancellationToken.None);
            JsonAssert.Keeps(JsonNode.Parse(document), JsonSerializer.SerializeToNode(read?.Record, SchedulerJson.Options), name);
        }
    }

    private static IEnumerable<string> Lines(IEnumerable<JsonNode?> rows, params string[] fields) =>
        rows.Select(row => string.Join(' ', fields.Select(field => row?[field])));

    private static async Task<JsonNode> GetAsync(SchedulerReplica scheduler, string route) =>
        JsonNode.Parse(await scheduler.Http.GetStringAsync(new Uri($"/api/{route}", UriKind.Relative)))!; // No response is "null".

    private static FakeTimeProvider ClockOf(IServiceCollection services) =>
        services.Select(service => service.ImplementationInstance).OfType<FakeTimeProvider>().First();
}
