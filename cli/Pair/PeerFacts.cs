using System.Diagnostics;
using System.Text;
using System.Text.Json;
using Npgsql;
using Quorate.Cli.Fence;
using Quorate.Cli.Setup;
using Quorate.Contracts;
using Quorate.Hosting.Files;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Pair;
using Quorate.Quorum.Service.Fencing;

namespace Quorate.Cli.Pair;

/// <summary>Copies what fencing needs from this server's database, which cannot be relied on when the peer is lost.</summary>
internal sealed class PeerFacts(ClusterRecord cluster, PairNames names, IFenceAgents agents) : IAsyncDisposable
{
    /// <summary>Where release 0.3.0 keeps the <see cref="Copy"/>.</summary>
    public const string VolatileCopy = $"{PairStatus.Directory}/cluster.conf";

    /// <summary>For a boot without the database. The file that init wrote may name devices that have been replaced.</summary>
    private const string Copy = $"{PairMachine.StateDirectory}/cluster.conf";

    private const string Query = """
        SELECT (SELECT incarnation FROM quorum_lease WHERE node = $1 AND state IN ('live', 'lost')),
            digest, CASE WHEN digest <> $2 THEN text END, (SELECT is_maintenance <> 0 FROM quorum_state),
            (SELECT drained FROM quorum_state)
        FROM quorum_configuration ORDER BY version DESC LIMIT 1
        """;

    /// <summary>An agent may be installed later than its device is configured.</summary>
    private static readonly TimeSpan ClassifyInterval = TimeSpan.FromSeconds(30);

    private readonly NpgsqlDataSource _database = new NpgsqlDataSourceBuilder(
            PatroniCluster.WriterConnection(cluster, names.Self) + EngineApi.DatabaseTimeouts + ";Pooling=true;No Reset On Close=true")
        .ConfigureTypeLoading(types => types.EnableTypeLoading(false)).Build();

    private readonly Stopwatch _sinceClassified = new();
    private readonly BootFlag _maintenance = new("maintenance");
    private string _digest = "";
    private volatile PeerFencing _fencing = PeerFencing.None;
    private volatile string? _incarnation;
    private volatile QuorumTiming _timing = QuorumTiming.For(MachineFiles.Lease(MachineStore.ReadOrEmpty));

    public QuorumTiming Timing => _timing;

    public PeerFencing Fencing => _fencing;

    public bool IsMaintenance => _maintenance.IsSet;

    public bool IsDrained { get; private set; }

    public TieBreaker? Quorumd { get; private set; }

    public Incarnation? Incarnation => _incarnation is { } known ? new(known) : null;

    public async Task RefreshAsync(CancellationToken cancellation)
    {
        if (!_sinceClassified.IsRunning || (_fencing.Delay is null && _sinceClassified.Elapsed > ClassifyInterval))
        {
            await ClassifyAsync(MachineStore.ReadOrEmpty(File.Exists(Copy) ? Copy : VolatileCopy), cancellation);
        }

        try
        {
            await using NpgsqlCommand command = _database.CreateCommand(Query);
            command.Parameters.AddRange(new NpgsqlParameter<string>[] { new() { Value = names.Peer }, new() { Value = _digest } });
            await using NpgsqlDataReader row = await command.ExecuteReaderAsync(cancellation);
            if (!await row.ReadAsync(cancellation))
            {
                return;
            }

            _incarnation = row.IsDBNull(0) ? null : row.GetString(0);
            _maintenance.IsSet = row.GetBoolean(3);
            IsDrained = (JsonSerializer.Deserialize<string[]>(row.GetString(4)) ?? []).Contains(names.Self);
            if (!row.IsDBNull(2))
            {
                await ClassifyAsync(row.GetString(2), cancellation);
                DurableFile.Replace(Copy, Encoding.UTF8.GetBytes(row.GetString(2)), UnixFileMode.UserRead | UnixFileMode.UserWrite);
                _digest = row.GetString(1);
            }
        }
        catch (Exception failure) when (failure is NpgsqlException or TimeoutException)
        {
            // quorate-repair reports the database. The facts that were read last remain.
        }
    }

    public ValueTask DisposeAsync() => _database.DisposeAsync();

    private async Task ClassifyAsync(string text, CancellationToken cancellation)
    {
        _sinceClassified.Restart();
        _timing = QuorumTiming.For(
            MachineFiles.Lease(path => path == MachineStore.ClusterConf && text.Length > 0 ? text : MachineStore.ReadOrEmpty(path)));
        ClusterConfiguration? active =
            text.Length > 0 ? ClusterConfigurationReader.Read(text, ResourceTypeCatalog.BuiltIn).Configuration : null;
        Quorumd = active?.Quorum.TieBreaker;
        _fencing = active?.FindNode(new(names.Peer)) is { } peer && active.FindNode(new(names.Self)) is { } self
                ? PeerFencing.Of(
                    await agents.MethodsOfAsync(peer with { KeepsOnLeaseLoss = true }, cancellation),
                    await agents.MethodsOfAsync(self with { KeepsOnLeaseLoss = true }, cancellation),
                    active.Nodes.IndexOf(peer) < active.Nodes.IndexOf(self), active.Fencing.PostFailDelay)
                : PeerFencing.None;
    }
}
