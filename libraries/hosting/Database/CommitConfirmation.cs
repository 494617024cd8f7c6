using System.Data.Common;
using System.Runtime.CompilerServices;
using Npgsql;

namespace Quorate.Hosting.Database;

/// <summary>
/// Detects commits that the synchronous standby did not confirm (rule S14). When the wait for the standby is cancelled, PostgreSQL
/// reports success and only sends a warning, although a failover can lose the transaction.
/// </summary>
public static class CommitConfirmation
{
    // Static because callers hold only a DbConnection and NpgsqlConnection is sealed. An entry lives as long as its connection.
    private static readonly ConditionalWeakTable<DbConnection, PostgresNotice> Warnings = [];

    /// <summary>Call after a statement that commits by itself, before acting on its result. Transactions do so on commit.</summary>
    /// <exception cref="DbException">The outcome of a commit on this connection is unknown.</exception>
    public static void Require(DbConnection connection)
    {
        if (Warnings.TryGetValue(connection, out _))
        {
            throw new DatabaseUnavailableException(
                "the synchronous standby did not confirm a commit, so its outcome is unknown; check pg_stat_replication on the primary");
        }
    }

    internal static NpgsqlConnection Watch(NpgsqlConnection connection)
    {
        connection.Notice += (_, received) =>
        {
            // The warning has no SQLSTATE of its own, and its text depends on lc_messages.
            if (received.Notice.Routine == "SyncRepWaitForLSN")
            {
                Warnings.TryAdd(connection, received.Notice);
            }
        };
        return connection;
    }
}
