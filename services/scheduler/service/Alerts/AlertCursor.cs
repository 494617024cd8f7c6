using System.Data.Common;
using Dapper;
using Quorate.Hosting.Database;
using Quorate.Scheduler.Service.Events;

namespace Quorate.Scheduler.Service.Alerts;

/// <summary>The stored progress of one alert target, shared by all schedulers.</summary>
internal sealed record AlertCursor
{
    public const string Query = """
        SELECT target, version, last_event, next_alert, wait_seconds, failures, error, dropped_at
        FROM scheduler_alert WHERE target = @target
        """;

    public string Target { get; init; } = "";

    /// <summary>Increases with every write.</summary>
    public long Version { get; init; }

    /// <summary>The id of the last event whose alerts are all handled.</summary>
    public string LastEvent { get; init; } = "";

    /// <summary>The number of handled alerts of the following event.</summary>
    public long NextAlert { get; init; }

    /// <summary>How long a scheduler must see this version before it may deliver: a delivery in progress, or a retry delay.</summary>
    public long WaitSeconds { get; init; }

    /// <summary>Failed attempts for the current alert.</summary>
    public long Failures { get; init; }

    /// <summary>The reason of the latest failure.</summary>
    public string? Error { get; init; }

    /// <summary>When an alert was last dropped, in Unix milliseconds.</summary>
    public long? DroppedAt { get; init; }

    /// <summary>Reads a target's cursor. A new target begins after the newest event.</summary>
    public static async Task<AlertCursor> ReadAsync(IDatabase database, string target, CancellationToken ct)
    {
        await using DbConnection connection = await database.OpenAsync(ct);
        CommandDefinition query = new(Query, new { target }, cancellationToken: ct);
        if (await connection.QuerySingleOrDefaultAsync<AlertCursor>(query) is { } found)
        {
            return found;
        }

        await BeginAsync(connection, null, target, ct);
        return await connection.QuerySingleAsync<AlertCursor>(query);
    }

    /// <summary>Places a new cursor after the newest event.</summary>
    public static Task BeginAsync(DbConnection connection, DbTransaction? transaction, string target, CancellationToken ct) =>
        connection.ExecuteAsync(new CommandDefinition(
            """
            INSERT INTO scheduler_alert (target, last_event) VALUES (@target, COALESCE(
                (SELECT transaction_id || '-' || id FROM scheduler_event ORDER BY transaction_id DESC, id DESC LIMIT 1), @start))
            ON CONFLICT DO NOTHING
            """,
            new { target, start = EventPosition.Start.ToString() }, transaction, cancellationToken: ct));

    /// <summary>Stores this cursor and returns its next version; null if another scheduler has written since it was read.</summary>
    public async Task<AlertCursor?> TrySaveAsync(IDatabase database, CancellationToken ct, bool isDurable = true)
    {
        await using DbConnection connection = await database.OpenAsync(ct);
        int rows = await connection.ExecuteAsync(new CommandDefinition(
            $"""
            {(isDurable ? "" : database.Dialect.WithoutFlush)}
            UPDATE scheduler_alert SET version = version + 1, last_event = @LastEvent, next_alert = @NextAlert,
                wait_seconds = @WaitSeconds, failures = @Failures, error = @Error, dropped_at = @DroppedAt
            WHERE target = @Target AND version = @Version
            """,
            this, cancellationToken: ct));
        return rows == 1 ? this with { Version = Version + 1 } : null;
    }
}
