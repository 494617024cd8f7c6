using System.Text.Json.Nodes;
using Npgsql;
using Quorate.Cli.Setup;

namespace Quorate.Cli.Repair;

internal enum PostgresState
{
    /// <summary>Refuses connections, as it does while it starts.</summary>
    Down,
    Hung,
    Primary,
    Streaming,

    /// <summary>A standby without a connection to the primary.</summary>
    Detached,
}

/// <summary>The state of PostgreSQL and Patroni on one server.</summary>
/// <param name="State">From a new connection, because Patroni's own can outlive a hung postmaster.</param>
internal sealed record DatabaseProbe(PostgresState State)
{
    private const int VersionDigits = 10_000;

    /// <summary>Longer than Patroni's ttl.</summary>
    private const int PatroniSilenceSecondsMax = 30;

    /// <summary>Patroni responds, and has recently read from etcd.</summary>
    public bool IsManaged { get; init; }

    public bool IsLeader { get; init; }

    public bool IsPaused { get; init; }

    /// <summary>Patroni may promote this standby.</summary>
    public bool IsSynchronous { get; init; }

    /// <summary>The bytes of write-ahead log written or replayed.</summary>
    public long? Position { get; init; }

    /// <summary>The timeline of <see cref="Position"/>.</summary>
    public int? Timeline { get; init; }

    public string? SystemIdentifier { get; init; }

    /// <summary>A standby that is set to follow no server, and has replayed all that is on its disk.</summary>
    public bool IsAtEndOfLog { get; init; }

    /// <summary>The major version of the running server.</summary>
    public int? Version { get; init; }

    public bool Works => IsManaged && (State == PostgresState.Streaming || IsLeader);

    public static async Task<DatabaseProbe> ReadAsync(ClusterRecord cluster, string server, CancellationToken cancellation)
    {
        Task<JsonNode?> request = EngineApi.ProbeAsync(PatroniCluster.Url(server, "patroni"), null, cancellation);
        (PostgresState state, long? clock, long? end) = await QueryAsync(cluster, server, cancellation);
        JsonNode? patroni = await request;
        // Both times come from that server's clock.
        long now = clock ?? DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        long? position = (long?)(patroni?["xlog"]?["location"] ?? patroni?["xlog"]?["replayed_location"]);
        return new(state)
        {
            IsManaged = now - (long?)patroni?["dcs_last_seen"] < PatroniSilenceSecondsMax,
            IsLeader = state == PostgresState.Primary
                && await EngineApi.ProbeAsync(PatroniCluster.Url(server, "primary"), null, cancellation) is not null,
            IsPaused = (bool?)patroni?["pause"] == true,
            IsSynchronous = (bool?)patroni?["sync_standby"] == true,
            Position = position,
            Timeline = (int?)patroni?["timeline"],
            SystemIdentifier = (string?)patroni?["database_system_identifier"],
            IsAtEndOfLog = end is not null && end == position,
            Version = (int?)patroni?["server_version"] / VersionDigits,
        };
    }

    private static async Task<(PostgresState State, long? Clock, long? End)> QueryAsync(
        ClusterRecord cluster, string server, CancellationToken cancellation)
    {
        const string Query = """
            SELECT pg_is_in_recovery(),
                EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming' AND last_msg_receipt_time > now() - interval '30 s'),
                extract(epoch FROM now())::bigint,
                CASE WHEN current_setting('primary_conninfo') = '' AND NOT EXISTS (SELECT FROM pg_stat_wal_receiver)
                    AND EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'RecoveryRetrieveRetryInterval')
                THEN (pg_last_wal_replay_lsn() - '0/0')::bigint END
            """;
        try
        {
            NpgsqlDataSourceBuilder settings = new(PatroniCluster.SuperuserConnection(cluster, server) + EngineApi.DatabaseTimeouts);
            await using NpgsqlDataSource source = settings.ConfigureTypeLoading(types => types.EnableTypeLoading(false)).Build();
            await using NpgsqlCommand command = source.CreateCommand(Query);
            await using NpgsqlDataReader row = await command.ExecuteReaderAsync(cancellation);
            await row.ReadAsync(cancellation);
            return (!row.GetBoolean(0) ? PostgresState.Primary : row.GetBoolean(1) ? PostgresState.Streaming : PostgresState.Detached,
                row.GetInt64(2), row.IsDBNull(3) ? null : row.GetInt64(3));
        }
        catch (Exception failure) when (SetupException.IsExpected(failure))
        {
            bool isHung = failure is TimeoutException or { InnerException: TimeoutException };
            return (isHung ? PostgresState.Hung : PostgresState.Down, null, null);
        }
    }
}
