using System.Data.Common;
using Dapper;

namespace Quorate.Hosting.Database;

/// <summary>The standbys of a PostgreSQL primary.</summary>
public static class Standbys
{
    /// <summary>Counts the connected standbys. Logical replication and backups are not failover targets, and are left out.</summary>
    public static Task<int> CountAsync(DbConnection connection, CancellationToken cancellationToken) =>
        connection.ExecuteScalarAsync<int>(new CommandDefinition(
            """
            SELECT COUNT(*)::integer FROM pg_stat_replication AS sender JOIN pg_stat_activity AS activity USING (pid)
            WHERE activity.datid IS NULL AND sender.application_name NOT IN ('pg_basebackup', 'pg_receivewal')
            """,
            cancellationToken: cancellationToken));
}
