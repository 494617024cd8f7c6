using Quorate.Machine.Service.Engines;
using Quorate.Machine.Service.Engines.Broker;
using Quorate.Machine.Service.Engines.Database;

namespace Quorate.Machine.Service.Repair;

/// <summary>Keeps the primary database and the queue leaders off this server while an operator has drained its node.</summary>
internal sealed class DrainWatch(LocalMachine machine)
{
    /// <summary>A failover can bring the leaders back.</summary>
    private static readonly TimeSpan RepeatInterval = TimeSpan.FromMinutes(5);

    private Moment? _sinceHandOver;

    public async Task CheckAsync()
    {
        ClusterRecord cluster = machine.Cluster;
        if (cluster.JoinedServers().Length < HandOver.ServersMin
            || !(cluster.RunsDatabase(machine.Node) || cluster.RunsBroker(machine.Node))
            || await TryReadDrainedAsync(cluster) is not { } drained)
        {
            return;
        }

        if (!drained.Contains(machine.Node))
        {
            _sinceHandOver = null;
        }
        else if (!(_sinceHandOver?.Elapsed < RepeatInterval) && !machine.Store.IsLocked(EngineUnit.Lock))
        {
            _sinceHandOver = machine.Mark();
            await (cluster.RunsBroker(machine.Node) ? new BrokerEngine(machine).HandOverAsync() : Task.CompletedTask);
            await (cluster.RunsDatabase(machine.Node) ? new PrimaryHandOver(machine).MoveAsync(drained) : Task.CompletedTask);
        }
    }

    /// <summary>Null while the database is unavailable, which other checks report.</summary>
    private async Task<string[]?> TryReadDrainedAsync(ClusterRecord cluster) => (await machine.QueryAsync(
        DatabaseAccess.WriterConnection(cluster, machine.Node) + LocalMachine.Pooled,
        "SELECT name FROM quorate.nodes WHERE is_drained AND NOT is_handing_over").OrNullAsync())?.Select(row => $"{row[0]}").ToArray();
}
