using System.Data.Common;
using Dapper;

namespace Quorate.Hosting.Database;

/// <summary>Finds running processes of 0.4.0 or older, under which the tables must not be migrated.</summary>
/// <remarks>
/// No release stores its version. But a process of 0.5.0 migrates its tables before it writes to them, so whatever writes to older tables
/// is older itself. A node has no tables; since 0.5.0 its lease names its boot.
/// </remarks>
internal static class UnsupportedProcesses
{
    /// <summary>A process counts as running for this long after its last write. It normally writes every few seconds.</summary>
    public static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(30);

    // The number of migrations in each release. Schedulers of 0.1.0 write nothing periodically.
    internal const int QuorumOf010 = 24, QuorumOf050 = 38, SchedulerOf020 = 37, SchedulerOf050 = 55;

    private const string Replicas = "SELECT replica FROM quorum_replica_beat WHERE ABS(beaten_at - @now) < @silence";
    private const string Schedulers = "SELECT scheduler FROM scheduler_confirmation WHERE ABS(confirmed_at - @now) < @silence";

    /// <summary>A live lease shows a running node only while a replica is there to end it.</summary>
    private const string Nodes = $"SELECT node FROM quorum_lease WHERE state = 'live' AND boot IS NULL AND EXISTS ({Replicas})";

    /// <summary>Names them, as in "node n1, scheduler s2"; null if there are none.</summary>
    /// <param name="database">PostgreSQL. The embedded database serves only one process.</param>
    /// <param name="isReplica">True if the caller is a quorum replica. Once one has migrated its tables, nothing delays a restart.</param>
    /// <param name="time">Follows the database's clock.</param>
    /// <param name="cancellation">Ends the attempt to connect.</param>
    public static async Task<string?> FindAsync(IDatabase database, bool isReplica, TimeProvider time, CancellationToken cancellation)
    {
        await using DbConnection connection = await database.OpenAsync(cancellation);
        if (await connection.ExecuteScalarAsync<bool>("SELECT to_regclass('quorate_migrations') IS NULL"))
        {
            return null;
        }

        const string Count = "SELECT COUNT(*) FROM quorate_migrations WHERE owner = @owner";
        int quorum = await connection.ExecuteScalarAsync<int>(Count, new { owner = "quorum" });
        int scheduler = await connection.ExecuteScalarAsync<int>(Count, new { owner = "scheduler" });
        (bool Applies, string Kind, string Query)[] checks =
        [
            (quorum is >= QuorumOf010 and < QuorumOf050, "quorum replica", Replicas),
            (scheduler is >= SchedulerOf020 and < SchedulerOf050 && !(isReplica && quorum > QuorumOf050), "scheduler", Schedulers),
            (quorum == QuorumOf050, "node", Nodes),
        ];
        var recent = new { now = time.GetUtcNow().ToUnixTimeMilliseconds(), silence = (long)SilenceMax.TotalMilliseconds };
        List<string> running = [];
        foreach ((_, string kind, string query) in checks.Where(check => check.Applies))
        {
            running.AddRange((await connection.QueryAsync<string>($"{query} ORDER BY 1", recent)).Select(name => $"{kind} {name}"));
        }

        return running.Count == 0 ? null : string.Join(", ", running);
    }
}
