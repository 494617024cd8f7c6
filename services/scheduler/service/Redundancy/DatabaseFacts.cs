using System.Data.Common;
using System.Text.Json;
using Dapper;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Redundancy;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Redundancy;

/// <summary>Reads the input of <see cref="Observations"/> from the database.</summary>
internal static class DatabaseFacts
{
    /// <summary>The connected standbys. PostgreSQL shows their state only to members of <c>pg_read_all_stats</c>.</summary>
    public static async Task<IReadOnlyList<(string Name, bool IsStreaming)>> StandbysAsync(DbConnection connection, CancellationToken ct) =>
    [
        .. await connection.QueryAsync<(string, bool)>(new CommandDefinition(
            """
            SELECT sender.application_name, COALESCE(sender.state, 'streaming') = 'streaming'
            FROM pg_stat_replication AS sender JOIN pg_stat_activity AS activity USING (pid)
            WHERE activity.datid IS NULL AND sender.application_name NOT IN ('pg_basebackup', 'pg_receivewal')
            """,
            cancellationToken: ct)),
    ];

    /// <summary>Reads the quorum replicas' own table, which is current without the bus. No placement decision may use the result.</summary>
    public static async Task<IReadOnlyList<ProblemView>> UnpublishedLossesAsync(DbConnection connection, CancellationToken ct)
    {
        // The table exists only after a quorum replica has started.
        if (!await connection.ExecuteScalarAsync<bool>(new CommandDefinition(
            "SELECT EXISTS (SELECT 1 FROM quorate_migrations WHERE owner = 'quorum')", cancellationToken: ct)))
        {
            return [];
        }

        (string? received, string? recorded) = await connection.QuerySingleAsync<(string?, string?)>(new CommandDefinition(
            "SELECT (SELECT document FROM scheduler_membership WHERE id = 1), (SELECT membership FROM quorum_state)",
            cancellationToken: ct));
        return Parse(received) is { } before && Parse(recorded) is { } after ? [.. Observations.OfUnpublishedLosses(before, after)] : [];
    }

    private static MembershipChanged? Parse(string? document) =>
        document is null ? null : JsonSerializer.Deserialize<MembershipChanged>(document, SchedulerJson.Options);
}
