using System.Data.Common;
using Dapper;
using Quorate.Hosting.Database;
using Quorate.Scheduler.Service.Availability;
using Quorate.Scheduler.Service.Events;

namespace Quorate.Scheduler.Service.Store;

/// <summary>Keeps the history of services, of commands, of messages and of events from growing for ever.</summary>
internal sealed class HistoryCleaning(IDatabase database, TimeProvider time, ILogger<HistoryCleaning> logger) : TableCleaning(time)
{
    /// <summary>The transitions kept of each service.</summary>
    public const int TransitionsMax = 10_000;

    /// <summary>How long an answered command is remembered; within it, its request id gets the same answer.</summary>
    public static readonly TimeSpan AnswerRetention = TimeSpan.FromDays(30);

    /// <summary>Rows of one statement, so that nobody waits for a long one. What is left waits for the next cleaning.</summary>
    public const int BatchMax = 5000;

    /// <summary>Cleans once.</summary>
    /// <returns>How many rows were removed.</returns>
    public static async Task<int> CleanAsync(IDatabase database, DateTimeOffset now, CancellationToken ct)
    {
        await using DbConnection connection = await database.OpenAsync(ct);
        int removed = await connection.ExecuteAsync(new CommandDefinition(
            """
            DELETE FROM scheduler_operation WHERE request_id IN (
                SELECT request_id FROM scheduler_operation WHERE state = 'answered' AND answered_at < @before ORDER BY answered_at LIMIT @BatchMax)
            """,
            new { before = (now - AnswerRetention).ToUnixTimeMilliseconds(), BatchMax }, cancellationToken: ct));
        removed += await TrimGroupsAsync<string>(connection, "scheduler_history", "service", TransitionsMax, ct);
        removed += await TrimGroupsAsync<string>(connection, "scheduler_availability", "service", AvailabilityStore.MarksMax, ct);
        removed += await connection.ExecuteAsync(new CommandDefinition(
            "DELETE FROM scheduler_gap WHERE started_at <= (SELECT started_at FROM scheduler_gap ORDER BY 1 DESC LIMIT 1 OFFSET @MarksMax)",
            new { AvailabilityStore.MarksMax }, cancellationToken: ct));
        removed += await TrimGroupsAsync<long>(connection, "scheduler_message", "number", MessageStore.OccurrencesMax, ct);
        return removed + await connection.ExecuteAsync(new CommandDefinition(
            """
            DELETE FROM scheduler_event WHERE id IN (
                SELECT id FROM scheduler_event WHERE id <= (SELECT id FROM scheduler_event ORDER BY id DESC LIMIT 1 OFFSET @EventsMax) ORDER BY id LIMIT @BatchMax)
            """,
            new { EventStore.EventsMax, BatchMax }, cancellationToken: ct));
    }

    /// <inheritdoc/>
    protected override Task CleanAsync(DateTimeOffset now, CancellationToken cancellationToken) => CleanAsync(database, now, cancellationToken);

    /// <inheritdoc/>
    protected override void TellFailure(string reason) => logger.CleaningFailed(reason);

    /// <summary>Keeps the newest rows for each value of a column. Returns the number of rows removed.</summary>
    private static async Task<int> TrimGroupsAsync<T>(DbConnection connection, string table, string column, int kept, CancellationToken ct)
    {
        int removed = 0;
        foreach (T value in await connection.QueryAsync<T>(new CommandDefinition(
            $"SELECT {column} FROM {table} GROUP BY {column} HAVING COUNT(*) > @kept ORDER BY 1", new { kept }, cancellationToken: ct)))
        {
            removed += await connection.ExecuteAsync(new CommandDefinition(
                $"""
                DELETE FROM {table} WHERE id IN (
                    SELECT id FROM {table} WHERE {column} = @value AND id <=
                        (SELECT id FROM {table} WHERE {column} = @value ORDER BY id DESC LIMIT 1 OFFSET @kept)
                    ORDER BY id LIMIT @BatchMax)
                """,
                new { value, kept, BatchMax }, cancellationToken: ct));
        }
        return removed;
    }
}
