using Npgsql;
using Quorate.Machine.Core;

namespace Quorate.Machine.Service.Engines.Database;

/// <summary>What a <see cref="ForcedStart"/> reads and changes in the tables of the quorum service.</summary>
internal sealed class QuorumRecords(LocalMachine machine)
{
    /// <summary>Keeps this server's replica from switching on a machine that it was fencing before a reboot.</summary>
    public static Task ForgetPowerDebtsAsync(LocalMachine machine) =>
        machine.TryRunAsync(["rm", "-f", "/var/lib/quorate-quorum/switched-off.json"]);

    /// <summary>Unlike the API, this does not wait until the nodes are lost, which they never are in maintenance mode.</summary>
    public Task FenceAsync(IEnumerable<string> nodes) => RunAsync<int>(
        """
        UPDATE quorum_lease SET state = 'fenced', failsafe_replicas = '', since = @since,
            reason = 'an operator confirmed that the machine is off'
        WHERE node = ANY(string_to_array(@nodes, ' ')) AND state IN ('live', 'lost');
        UPDATE quorum_fence SET state = 'done', step = step + 1 WHERE node = ANY(string_to_array(@nodes, ' ')) AND state <> 'done'
        """,
        ("nodes", string.Join(' ', nodes)), ("since", machine.Host.Time.GetUtcNow().ToUnixTimeMilliseconds()));

    /// <summary>False until a replica of this release has upgraded the tables.</summary>
    public async Task<bool> TryExcuseAsync(IEnumerable<string> nodes)
    {
        try
        {
            return await RunAsync<bool>(
                "UPDATE quorum_state SET excused = @nodes RETURNING true", ("nodes", MachineJson.Write(nodes.ToArray())));
        }
        catch (PostgresException failure) when (failure.SqlState == PostgresErrorCodes.UndefinedColumn)
        {
            return false;
        }
    }

    public async Task<string[]> ReadExcusedAsync() =>
        MachineJson.Read<string[]>(await RunAsync<string>("SELECT excused FROM quorum_state") ?? "[]") ?? [];

    public Task RequireVotesAsync(string node) =>
        RunAsync<int>("UPDATE quorum_state SET excused = (excused::jsonb - @node)::text", ("node", node));

    /// <summary>Waits until the node gets a lease, accepting the database if it lacks commits, and then begins the era.</summary>
    public async Task BeginEraAsync(string node, int era)
    {
        string? before = await ReadGrantAsync(node);
        using RunningCluster running = new(machine);
        await Retry.UntilAsync($"{node} to get a lease", async () =>
        {
            await (await ReadUntrustedEraAsync() is { } untrusted ? running.AcceptDatabaseAsync(untrusted) : Task.CompletedTask);
            return await ReadGrantAsync(node) is { } grant && grant != before && await TryBeginEraAsync(era);
        }, machine);
    }

    /// <summary>Identifies the node's latest lease; null if it has none.</summary>
    public Task<string?> ReadGrantAsync(string node) => RunAsync<string>(
        "SELECT incarnation || ' ' || granted_sequence FROM quorum_lease WHERE node = @node AND state = 'live' AND granted_sequence > 0",
        ("node", node));

    private Task<int?> ReadUntrustedEraAsync() => RunAsync<int?>("SELECT era::int FROM quorum_state WHERE is_trusted = 0");

    private Task<bool> TryBeginEraAsync(int era) =>
        RunAsync<bool>("UPDATE quorum_state SET era = GREATEST(era + 1, @era) WHERE is_trusted = 1 RETURNING true", ("era", era));

    private async Task<T?> RunAsync<T>(string statement, params (string, object)[] values) =>
        await machine.QueryAsync(DatabaseAccess.WriterConnection(machine.Cluster, machine.Node), statement, values) is [[{ } value]]
            ? (T)value : default;
}
