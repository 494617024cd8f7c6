using System.Text.Json;
using Dapper;
using Npgsql;
using Quorate.Cli.Setup;
using Quorate.Quorum.Service.Fencing;

namespace Quorate.Cli.Survival;

/// <summary>What a <see cref="ForcedStart"/> reads and changes in the tables of the quorum service.</summary>
internal sealed class QuorumRecords(ClusterRecord cluster, CancellationToken cancellation)
{
    /// <summary>Keeps this server's replica from switching on a machine that it was fencing before a reboot.</summary>
    public static Task ForgetPowerDebtsAsync(CancellationToken cancellation) =>
        SystemProgram.TryRunAsync(["rm", "-f", $"/var/lib/quorate-quorum/{PowerDebtFile.Name}"], cancellation);

    /// <summary>Unlike the API, this does not wait until the nodes are lost, which they never are in maintenance mode.</summary>
    public Task FenceAsync(IEnumerable<string> nodes) => RunAsync<int>(
        """
        UPDATE quorum_lease SET state = 'fenced', failsafe_replicas = '', since = @since,
            reason = 'an operator confirmed that the machine is off'
        WHERE node = ANY(@nodes) AND state IN ('live', 'lost');
        UPDATE quorum_fence SET state = 'done', step = step + 1 WHERE node = ANY(@nodes) AND state <> 'done'
        """,
        new { nodes = nodes.ToArray(), since = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() });

    /// <summary>False until a replica of this release has upgraded the tables.</summary>
    public async Task<bool> TryExcuseAsync(IEnumerable<string> nodes)
    {
        try
        {
            return await RunAsync<bool>(
                "UPDATE quorum_state SET excused = @nodes RETURNING true", new { nodes = JsonSerializer.Serialize(nodes) });
        }
        catch (PostgresException failure) when (failure.SqlState == PostgresErrorCodes.UndefinedColumn)
        {
            return false;
        }
    }

    public async Task<string[]> ReadExcusedAsync() =>
        JsonSerializer.Deserialize<string[]>(await RunAsync<string>("SELECT excused FROM quorum_state") ?? "[]") ?? [];

    public Task RequireVotesAsync(string node) =>
        RunAsync<int>("UPDATE quorum_state SET excused = (excused::jsonb - @node)::text", new { node });

    /// <summary>Waits until the node gets a lease, accepting the database if it lacks commits, and then begins the era.</summary>
    public async Task BeginEraAsync(string node, int era)
    {
        string? before = await ReadGrantAsync(node);
        using RunningCluster running = new(cancellation);
        await Retry.UntilAsync($"{node} to get a lease", async () =>
        {
            await (await ReadUntrustedEraAsync() is { } untrusted ? running.AcceptDatabaseAsync(untrusted) : Task.CompletedTask);
            return await ReadGrantAsync(node) is { } grant && grant != before && await TryBeginEraAsync(era);
        }, cancellation);
    }

    /// <summary>Identifies the node's latest lease; null if it has none.</summary>
    public Task<string?> ReadGrantAsync(string node) => RunAsync<string>(
        "SELECT incarnation || ' ' || granted_sequence FROM quorum_lease WHERE node = @node AND state = 'live' AND granted_sequence > 0",
        new { node });

    private Task<int?> ReadUntrustedEraAsync() => RunAsync<int?>("SELECT era FROM quorum_state WHERE is_trusted = 0");

    private Task<bool> TryBeginEraAsync(int era) =>
        RunAsync<bool>("UPDATE quorum_state SET era = GREATEST(era + 1, @era) WHERE is_trusted = 1 RETURNING true", new { era });

    private async Task<T?> RunAsync<T>(string statement, object? values = null)
    {
        await using NpgsqlConnection connection =
            new(PatroniCluster.WriterConnection(cluster, MachineStore.State().Node) + EngineApi.DatabaseTimeouts);
        await connection.OpenAsync(cancellation);
        return await connection.ExecuteScalarAsync<T>(statement, values);
    }
}
