using System.Data.Common;
using Dapper;
using Npgsql;
using Quorate.Hosting.Database;

namespace Quorate.Quorum.Service.Store;

/// <summary>Commits in two steps, for the rows that all replicas write: release the locks, and then wait until that is durable.</summary>
/// <remarks>
/// An ordinary commit keeps its locks while it waits, so on a slow disk the replicas queue behind each other's flushes until all time out.
/// Here they share one. The log is sequential, so any later commit that waits also covers what its transaction has read (rule S14).
/// </remarks>
internal static class SharedCommit
{
    /// <summary>The shortest timeout of the second step. Another attempt would only queue on the same disk.</summary>
    public const int PatientSeconds = 6;

    /// <summary>The first step: a statement for the transaction.</summary>
    public static string Release(SqlDialect dialect) => dialect.IsPostgreSql ? dialect.WithoutFlush : "SELECT 1";

    /// <summary>The second step, in the same session after the commit. Nothing that was written or read may be used before it.</summary>
    public static async Task ConfirmAsync(DbConnection connection, SqlDialect dialect)
    {
        if (dialect.IsPostgreSql)
        {
            // A row lock writes to the log, which makes the commit wait. This mode blocks nobody.
            int timeout = Math.Max(PatientSeconds, (connection as NpgsqlConnection)?.CommandTimeout ?? 0);
            await connection.QuerySingleAsync<int>("SELECT 1 FROM quorate_migrations LIMIT 1 FOR KEY SHARE", commandTimeout: timeout);
            CommitConfirmation.Require(connection);
        }
    }
}
