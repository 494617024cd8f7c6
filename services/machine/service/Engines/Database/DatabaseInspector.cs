using System.Text.Json.Nodes;
using Quorate.Machine.Core.Repair;

namespace Quorate.Machine.Service.Engines.Database;

/// <summary>Reads a <see cref="DatabaseProbe"/> from any server.</summary>
internal static class DatabaseInspector
{
    private const int VersionDigits = 10_000;

    /// <summary>The name that quorate-patroni gives to the control file of unusable data.</summary>
    private const string InterruptedFile = "global/pg_control.interrupted";

    /// <summary>Longer than Patroni's ttl.</summary>
    private const int PatroniSilenceSecondsMax = 30;

    public static async Task<DatabaseProbe> ReadAsync(string server, LocalMachine machine)
    {
        Task<JsonNode?> request = EngineApi.ProbeAsync(PatroniCluster.Url(server, "patroni"), machine);
        (PostgresState state, long? clock, long? end) = await QueryAsync(server, machine);
        JsonNode? patroni = await request;
        // Both times come from that server's clock.
        long now = clock ?? machine.Host.Time.GetUtcNow().ToUnixTimeSeconds();
        long? position = (long?)(patroni?["xlog"]?["location"] ?? patroni?["xlog"]?["replayed_location"]);
        return new(state)
        {
            IsManaged = now - (long?)patroni?["dcs_last_seen"] < PatroniSilenceSecondsMax,
            IsLeader = state == PostgresState.Primary
                && await EngineApi.ProbeAsync(PatroniCluster.Url(server, "primary"), machine) is not null,
            IsPaused = (bool?)patroni?["pause"] == true,
            IsSynchronous = (bool?)patroni?["sync_standby"] == true,
            Position = position,
            Timeline = (int?)patroni?["timeline"],
            SystemIdentifier = (string?)patroni?["database_system_identifier"],
            IsAtEndOfLog = end is not null && end == position,
            IsInterrupted = server == machine.Node && machine.Host.Exists($"{EngineUnit.Database.Directory}/{InterruptedFile}"),
            Version = (int?)patroni?["server_version"] / VersionDigits,
        };
    }

    private static async Task<(PostgresState State, long? Clock, long? End)> QueryAsync(
        string server, LocalMachine machine)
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
            object?[] row = (await machine.QueryAsync(DatabaseAccess.SuperuserConnection(machine.Cluster, server), Query))[0];
            return (row[0] is false ? PostgresState.Primary : row[1] is true ? PostgresState.Streaming : PostgresState.Detached,
                (long?)row[2], (long?)row[3]);
        }
        catch (Exception failure) when (Failure.IsExpected(failure))
        {
            bool isHung = failure is TimeoutException or { InnerException: TimeoutException };
            return (isHung ? PostgresState.Hung : PostgresState.Down, null, null);
        }
    }
}
