using System.Data.Common;
using System.Net.Http.Json;
using System.Text.Json;
using Dapper;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Contracts.Views;
using Quorate.Hosting.Database;
using Quorate.Scheduler.Service.Store;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Scheduler;

public sealed class When_a_database_without_authors_is_migrated(RealEngines servers) : IClassFixture<RealEngines>
{
    private const string Refusal = "line 3: error Q1001: not well-formed XML, nothing was read: ";
    private const string Quote = "'hunter2' is an unexpected token. The expected token is '\"'. (column 9)";

    /// <summary>The columns that 0.2.0 writes.</summary>
    private const string AddOperation = """
        INSERT INTO scheduler_operation (request_id, operation, service, command, state, result, reasons, requested_at, answered_at)
        VALUES (@id, @id, '', 'apply-configuration', 'answered', 'Invalid', @reasons, @now, @now)
        """;

    private static readonly string[] Earlier = [.. SchedulerSchema.Migrations.TakeWhile(statement => statement != ParserQuotes.Removal)];

    [Fact]
    public Task On_SQLite_only_the_quotes_of_parsers_are_removed() => MigrateAsync(null);

    [Fact, Trait("Level", "2")]
    public Task On_PostgreSQL_only_the_quotes_of_parsers_are_removed() => MigrateAsync(servers);

    private static async Task MigrateAsync(RealEngines? engines)
    {
        await using SchedulerCluster cluster = await SchedulerCluster.StartAsync(engines, SchedulerCluster.Rm(), prepare: FillAsync);
        await cluster.First.Services.GetRequiredService<IDatabase>().MigrateAsync(SchedulerSchema.Owner, Earlier);
        await cluster.ExecuteAsync(AddOperation, Operation("later", "version 1 is already active"));

        OperationView[] operations = await GetAsync<OperationView>(cluster, "operations");
        EventView[] events = await GetAsync<EventView>(cluster, "events");

        Assert.Equal(
            ["broken: has errors; " + Refusal + "(removed)", "later: has errors; version 1 is already active", "other: has errors; kept"],
            operations.Select(operation => $"{operation.RequestId}: {string.Join("; ", operation.Reasons)}").Order());
        Assert.All(operations, operation => Assert.Null(operation.Author));
        Assert.Equal(
            [Refusal + "(removed)", "the body is no JSON, or was cut short: (removed)"], events.Take(2).Select(entry => entry.Text));
        Assert.All(events.Take(2), entry => Assert.Equal(
            JsonSerializer.Serialize(new { text = entry.Text, after = 1 }), entry.Details?.GetRawText()));
        Assert.Equal(events[1].Text, await cluster.ScalarAsync<string>("SELECT text FROM scheduler_message WHERE number = 37"));
    }

    private static async Task FillAsync(EnginesUnderTest engines)
    {
        await using IDatabase? own = engines.IsReal ? DatabaseFactory.Create(engines.Options.Database) : null;
        IDatabase database = own ?? engines.SharedDatabase!; // set without real servers
        await database.MigrateAsync(SchedulerSchema.Owner, Earlier);
        await using DbConnection connection = await database.OpenAsync();
        await connection.ExecuteAsync(AddOperation, new[] { Operation("broken", Refusal + Quote), Operation("other", "kept") });
        string body = $"the body is no JSON, or was cut short: {Quote}";
        foreach ((string kind, string text) in new[] { ("operation", Refusal + Quote), ("message", body) })
        {
            await connection.ExecuteAsync(
                "INSERT INTO scheduler_event (at, kind, text, document) VALUES (1, @kind, @text, @document)",
                new { kind, text, document = JsonSerializer.Serialize(new { text, after = 1 }) });
        }
        await connection.ExecuteAsync(
            "INSERT INTO scheduler_message (number, at, component, text) VALUES (37, 1, '', @body)", new { body });
    }

    /// <summary>Dated far ahead, so that the cleaning keeps it.</summary>
    private static object Operation(string id, string reason) =>
        new { id, reasons = JsonSerializer.Serialize<string[]>(["has errors", reason]), now = 4_000_000_000_000 };

    private static async Task<T[]> GetAsync<T>(SchedulerCluster cluster, string route) =>
        await cluster.First.Http.GetFromJsonAsync<T[]>($"/api/{route}", JsonSerializerOptions.Web) ?? [];
}
