using System.Diagnostics;
using Npgsql;
using Quorate.Cli.Setup;

namespace Quorate.Cli.Repair;

/// <summary>Keeps the primary database and the queue leaders off this server while an operator has drained its node.</summary>
internal sealed class DrainWatch(string node, CancellationToken cancellation) : IAsyncDisposable
{
    /// <summary>A failover can bring the leaders back.</summary>
    private static readonly TimeSpan RepeatInterval = TimeSpan.FromMinutes(5);

    private NpgsqlDataSource? _database;
    private Stopwatch? _sinceHandOver;

    public async Task CheckAsync()
    {
        ClusterRecord cluster = MachineStore.Cluster();
        if (cluster.JoinedServers().Length < HandOver.ServersMin || !(cluster.RunsDatabase(node) || cluster.RunsBroker(node))
            || await TryReadDrainedAsync(cluster) is not { } drained)
        {
            return;
        }

        if (!drained.Contains(node))
        {
            _sinceHandOver = null;
        }
        else if (!(_sinceHandOver?.Elapsed < RepeatInterval) && !MachineStore.IsLocked(EngineUnit.Lock))
        {
            _sinceHandOver = Stopwatch.StartNew();
            HandOver handOver = new(node, cancellation);
            await (cluster.RunsBroker(node) ? handOver.QueuesAsync() : Task.CompletedTask);
            await (cluster.RunsDatabase(node) ? handOver.PrimaryAsync(drained) : Task.CompletedTask);
        }
    }

    public ValueTask DisposeAsync() => _database?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <summary>Null while the database is unavailable, which other checks report.</summary>
    private async Task<string[]?> TryReadDrainedAsync(ClusterRecord cluster)
    {
        try
        {
            _database ??= new NpgsqlDataSourceBuilder(
                    PatroniCluster.WriterConnection(cluster, node) + EngineApi.DatabaseTimeouts + ";Pooling=true;No Reset On Close=true")
                .ConfigureTypeLoading(types => types.EnableTypeLoading(false)).Build();
            await using NpgsqlCommand command = _database.CreateCommand(
                "SELECT coalesce(string_agg(name, ' '), '') FROM quorate.nodes WHERE is_drained AND NOT is_handing_over");
            return (await command.ExecuteScalarAsync(cancellation) as string)?.Split(' ');
        }
        catch (Exception failure) when (SetupException.IsExpected(failure))
        {
            return null;
        }
    }
}
