using System.Data.Common;
using System.Text.Json;
using Dapper;
using Quorate.Hosting.Database;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Core.Findings;
using Quorate.Scheduler.Service.Events;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Findings;

/// <summary>The documents about findings.</summary>
internal sealed class FindingStore(IDatabase database, UnitOfWorkFactory units, TimeProvider time)
{
    public const string Examined = "examined";
    public const string Planned = "planned";
    public const string Incidents = "incidents";

    /// <summary>The readiness of each service on each node. It is large, so <see cref="ReadAllAsync"/> leaves it out.</summary>
    public const string Standbys = "standbys";

    /// <summary>For the SQL view.</summary>
    public const string Current = "current";

    /// <summary>The findings that release 0.5.0 has alerted.</summary>
    public const string Alerted = "alerted";

    /// <summary>The number of outages of the database that have ended.</summary>
    public const string DatabaseOutages = "database-outages";

    private const string Upsert = """
        INSERT INTO scheduler_finding (part, document) VALUES (@part, @document)
        ON CONFLICT (part) DO UPDATE SET document = excluded.document
        """;

    public static Task<string?> ReadAsync(DbConnection connection, string part, CancellationToken ct) =>
        connection.ExecuteScalarAsync<string>(
            new CommandDefinition("SELECT document FROM scheduler_finding WHERE part = @part", new { part }, cancellationToken: ct));

    public async Task<Dictionary<string, string>> ReadAllAsync(CancellationToken ct)
    {
        await using DbConnection connection = await database.OpenAsync(ct);
        return (await connection.QueryAsync<(string, string)>(
            new CommandDefinition($"SELECT part, document FROM scheduler_finding WHERE part <> '{Standbys}'", cancellationToken: ct)))
            .ToDictionary();
    }

    /// <summary>Does not wait for the disk, because a lost document is computed again.</summary>
    public async Task WriteAsync<T>(string part, T value, CancellationToken ct)
    {
        await using DbConnection connection = await database.OpenAsync(ct);
        await connection.ExecuteAsync(new CommandDefinition(
            $"{database.Dialect.WithoutFlush} {Upsert}", new { part, document = JsonSerializer.Serialize(value, SchedulerJson.Options) },
            cancellationToken: ct));
    }

    /// <summary>Stores the events, unless another scheduler has changed the incidents since they were read.</summary>
    public Task RecordAsync(IncidentChanges changes, string read, CancellationToken ct)
    {
        string document = JsonSerializer.Serialize(changes.Open, SchedulerJson.Options);
        return document == read && changes.Events.IsEmpty ? Task.CompletedTask : units.Create().RunAsync(
            async (work, token) =>
            {
                int rows = await work.Connection.ExecuteAsync(new CommandDefinition(
                    $"{Upsert} WHERE scheduler_finding.document = @read", new { part = Incidents, document, read }, work.Transaction,
                    cancellationToken: token));
                foreach ((FindingEvent change, string text) in rows == 1 ? changes.Events : [])
                {
                    await EventStore.AppendAsync(
                        work, time.GetUtcNow(), FindingEvent.Kind, change.Finding.Service, change.Finding.Node, text, change, token);
                }
            },
            ct);
    }

    /// <summary>Counts an outage once, however many schedulers have seen it.</summary>
    public async Task CountDatabaseOutageAsync(long number, CancellationToken ct)
    {
        await using DbConnection connection = await database.OpenAsync(ct);
        await connection.ExecuteAsync(new CommandDefinition(
            $"{Upsert} WHERE CAST(scheduler_finding.document AS BIGINT) < @number",
            new { part = DatabaseOutages, document = $"{number}", number }, cancellationToken: ct));
    }
}
