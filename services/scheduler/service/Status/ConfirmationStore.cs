using System.Data.Common;
using Dapper;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Hosting.Database;
using Quorate.Hosting.Settings;

namespace Quorate.Scheduler.Service.Status;

/// <summary>The newest confirmation that each scheduler received.</summary>
/// <remarks>
/// Times come from the database server's clock, so SQL views become stale without any Quorate process, and clock differences between
/// machines have no effect. A row from the future, left by a clock that was set back, does not count.
/// </remarks>
internal sealed class ConfirmationStore(IDatabase database, QuorateOptions options, TimeProvider time)
{
    /// <summary>Counts the schedulers of 0.5.0 that have run within a minute of the newest confirmation.</summary>
    public const string OlderSchedulers = """
        SELECT COUNT(*) FROM scheduler_confirmation WHERE COALESCE(knows_successors_at, 0) <> confirmed_at
            AND expires_at + 60000 > (SELECT MAX(confirmed_at) FROM scheduler_confirmation)
        """;

    private string Clock => database.Dialect.IsPostgreSql ? "CAST(EXTRACT(EPOCH FROM clock_timestamp()) * 1000 AS BIGINT)" : "@now";

    private string IsValid => $"{Clock} BETWEEN confirmed_at AND expires_at";

    /// <summary>Stores a confirmation. Returns false if the stored membership is of another generation.</summary>
    /// <remarks>It also renews this scheduler's report, which then needs no commit of its own.</remarks>
    public async Task<bool> WriteAsync(DbConnection connection, Confirmation confirmation, TimeSpan now, CancellationToken ct) =>
        await connection.ExecuteAsync(new CommandDefinition(
            $"""
            {database.Dialect.WithoutFlush}
            INSERT INTO scheduler_confirmation (scheduler, confirmed_at, expires_at, knows_clones_at, knows_successors_at)
            SELECT @Replica, clock.at - @age, clock.at + @remaining, clock.at - @age, clock.at - @age
            FROM scheduler_membership, (SELECT {Clock} AS at) AS clock WHERE id = 1 AND generation = @Generation
            ON CONFLICT (scheduler) DO UPDATE
            SET confirmed_at = excluded.confirmed_at, expires_at = excluded.expires_at, knows_clones_at = excluded.knows_clones_at,
                knows_successors_at = excluded.knows_successors_at;
            UPDATE scheduler_report SET renewal = renewal + 1 WHERE scheduler IN (
                SELECT scheduler FROM scheduler_report WHERE scheduler = @Replica{database.Dialect.ForUpdateSkipLocked})
                AND EXISTS (SELECT 1 FROM scheduler_membership WHERE id = 1 AND generation = @Generation)
            """,
            new
            {
                options.Replica,
                confirmation.Generation,
                now = time.GetUtcNow().ToUnixTimeMilliseconds(),
                age = (long)(now - confirmation.At).TotalMilliseconds,
                remaining = (long)(confirmation.ExpiresAt - now).TotalMilliseconds,
            },
            cancellationToken: ct)) > 0;

    /// <summary>Records the time since the last confirmation of any scheduler, if all have expired.</summary>
    public Task NoteGapAsync(DbConnection connection, CancellationToken ct) => connection.ExecuteAsync(new CommandDefinition(
        $"""
        INSERT INTO scheduler_gap (started_at, ended_at)
        SELECT last.at, {Clock} FROM (SELECT MAX(confirmed_at) AS at, MAX(expires_at) AS expiry FROM scheduler_confirmation) AS last
        WHERE last.expiry < {Clock}
        ON CONFLICT (started_at) DO UPDATE SET ended_at = excluded.ended_at
        """,
        new { now = time.GetUtcNow().ToUnixTimeMilliseconds() }, cancellationToken: ct));

    public async Task<(Freshness Freshness, DateTimeOffset? At)> ReadAsync(
        DbConnection connection, DbTransaction? transaction, CancellationToken ct)
    {
        List<(string Scheduler, long At, long Valid)> rows = await RowsAsync(connection, transaction, ct);
        return rows.Count == 0 ? (Freshness.Unknown, null) : (
            rows.Exists(row => row.Valid == 1) ? Freshness.Fresh : Freshness.Stale,
            DateTimeOffset.FromUnixTimeMilliseconds(rows.Max(row => row.At)));
    }

    public async Task<IReadOnlyList<ComponentView>> ReadSchedulersAsync(DbConnection connection, CancellationToken ct) =>
    [
        .. (await RowsAsync(connection, null, ct)).Select(row =>
            new ComponentView { Name = row.Scheduler, State = row.Valid == 1 ? ComponentState.Up : ComponentState.Unknown }),
    ];

    public Task RemoveOldAsync(DbConnection connection, CancellationToken ct) => connection.ExecuteAsync(new CommandDefinition(
        $"DELETE FROM scheduler_confirmation WHERE confirmed_at NOT BETWEEN {Clock} - @retention AND {Clock}",
        new { now = time.GetUtcNow().ToUnixTimeMilliseconds(), retention = (long)QuorumReports.Retention.TotalMilliseconds },
        cancellationToken: ct));

    private async Task<List<(string Scheduler, long At, long Valid)>> RowsAsync(
        DbConnection connection, DbTransaction? transaction, CancellationToken ct) =>
    [
        .. await connection.QueryAsync<(string, long, long)>(new CommandDefinition(
            $"SELECT scheduler, confirmed_at, CAST(CASE WHEN {IsValid} THEN 1 ELSE 0 END AS BIGINT) FROM scheduler_confirmation",
            new { now = time.GetUtcNow().ToUnixTimeMilliseconds() }, transaction, cancellationToken: ct)),
    ];
}
