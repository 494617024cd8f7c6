namespace Quorate.Hosting.Database;

/// <summary>The server settings that decide whether a committed transaction can be lost (rule S14).</summary>
internal sealed class PostgresSettings
{
    public const string Query = """
        SELECT current_setting('fsync') AS fsync, current_setting('full_page_writes') AS full_page_writes,
               current_setting('synchronous_commit') AS synchronous_commit,
               current_setting('synchronous_standby_names') <> '' AS is_synchronous, pg_is_in_recovery() AS is_standby,
               pg_backend_pid() AS backend, COALESCE(current_setting('quorate.in_use', true), '') <> '' AS is_shared,
               CAST(extract(epoch FROM clock_timestamp()) * 1000 AS bigint) AS clock
        """;

    public string Fsync { get; set; } = "";

    public string FullPageWrites { get; set; } = "";

    public string SynchronousCommit { get; set; } = "";

    public bool IsSynchronous { get; set; }

    public bool IsStandby { get; set; }

    public int Backend { get; set; }

    /// <summary>True when a Quorate connection has already used this server session.</summary>
    public bool IsShared { get; set; }

    /// <summary>The server's time of day, in milliseconds since 1970.</summary>
    public long Clock { get; set; }

    /// <summary>Why a crash can lose commits; null when it cannot.</summary>
    public string? DurabilityProblem => Fsync == "on" && FullPageWrites == "on" && SynchronousCommit != "off" ? null
        : $"PostgreSQL may lose committed transactions (fsync={Fsync}, full_page_writes={FullPageWrites}, "
            + $"synchronous_commit={SynchronousCommit}): set all of them to on in postgresql.conf and reload the server";

    /// <summary>Why a failover can lose commits; null when it cannot.</summary>
    public string? ReplicationProblem(bool hasStandbys) => this switch
    {
        { IsSynchronous: false } when hasStandbys =>
            "PostgreSQL replication is asynchronous, so a failover can lose committed transactions and stop all services: "
            + "set synchronous_standby_names (Patroni: synchronous_mode and synchronous_mode_strict)",
        { IsSynchronous: true, SynchronousCommit: "local" or "remote_write" } =>
            $"PostgreSQL does not wait for the standby's disk (synchronous_commit={SynchronousCommit}), so a failover can lose "
            + "committed transactions and stop all services: set synchronous_commit to on",
        _ => null,
    };
}
