using System.Diagnostics;
using Quorate.Cli.Setup;

namespace Quorate.Cli.Repair;

/// <summary>Restarts this server's PostgreSQL if it hangs, and copies it from the primary if it cannot replicate.</summary>
/// <remarks>Only Patroni promotes. Data is replaced only while another server is the primary, and so has every commit.</remarks>
internal sealed class DatabaseRepair(string node, CancellationToken cancellation) : IEngineRepair
{
    /// <summary>PostgreSQL's wal_keep_size under Patroni. The primary may no longer have older records.</summary>
    private const long KeptBytes = EngineSettings.WalKeptMegabytes * MachineChecks.Megabyte;
    private const long RebuildBytesMin = 256 * MachineChecks.Megabyte;
    private const long PrimaryBytesMin = 64 * MachineChecks.Megabyte;

    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan StaleWait = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan HandOverInterval = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan SettingsInterval = TimeSpan.FromMinutes(1);

    private readonly SuccessionWatch _succession = new(node, cancellation);
    private bool _isSuperseded;
    private (long Position, long Megabytes) _progress;
    private Stopwatch? _sinceHandOver;
    private Stopwatch? _sinceSettings;

    public EngineUnit Unit => EngineUnit.Database;

    /// <param name="local">This server.</param>
    /// <param name="primary">The leader among the other servers, if any.</param>
    /// <param name="dataVersion">The major version of the local data; null if there is none.</param>
    /// <param name="hasSpace">The disk has room for a copy.</param>
    /// <param name="isAdvancing">Since the last check the server has replayed more records, or received more files.</param>
    /// <param name="isSuperseded">See <see cref="Succession.SupersededKey"/>.</param>
    public static Diagnosis Diagnose(
        DatabaseProbe local, DatabaseProbe? primary, int? dataVersion, bool hasSpace, bool isAdvancing, bool isSuperseded = false)
    {
        Remedy rebuild = hasSpace && !local.IsSynchronous ? Remedy.Rebuild : Remedy.Restart;
        return (local, primary) switch
        {
            _ when local.IsPaused || primary is { IsPaused: true } => new("does not fail over, because Patroni is paused")
            {
                Advice = $"Unless an upgrade is running, run: patronictl --config-file {PatroniCluster.ConfigurationFile} resume",
            },
            (_, not null) when isSuperseded =>
                new("has the data of a primary that was superseded", TimeSpan.Zero, hasSpace ? Remedy.Rebuild : Remedy.Suspend),
            ({ Works: true }, _) => Diagnosis.Working,
            (_, { Version: { } version }) when dataVersion < version =>
                new($"has data of version {dataVersion}, but the primary runs {version}", TimeSpan.Zero, rebuild),
            ({ State: PostgresState.Down or PostgresState.Detached }, not null) when isAdvancing =>
                new("is catching up with the primary") { Advice = "Wait until it has finished" },
            ({ State: PostgresState.Hung }, _) => new("does not respond", Wait, Remedy.Restart, primary is null ? null : rebuild),
            ({ IsManaged: false }, _) =>
                new("is not managed: Patroni does not respond or cannot use etcd", Wait, Remedy.Restart, primary is null ? null : rebuild),
            (_, null) => new("has no primary to follow"),
            ({ State: PostgresState.Detached }, _) when primary.Position - local.Position > KeptBytes =>
                new("is too far behind to replicate", StaleWait, rebuild),
            _ => new("does not replicate from the primary", Wait, Remedy.Restart, rebuild),
        };
    }

    public async Task<bool> WorksAsync(string server) => (await ProbeAsync(server)).Works;

    public async Task<Diagnosis> DiagnoseAsync(bool mayChange)
    {
        DatabaseProbe local = await ProbeAsync(node);
        _isSuperseded = await _succession.IsSupersededAsync(local);
        if (local is { Works: true, IsPaused: false } && !_isSuperseded)
        {
            _progress = default;
            await (mayChange ? MaintainAsync(local) : Task.CompletedTask);
            return Diagnosis.Working;
        }

        // Patroni uses only the local etcd member. Without it, a restart changes nothing and a copy cannot begin.
        if (!local.IsManaged && !await EtcdCluster.OfPatroni(node, cancellation).WorksAsync())
        {
            return new("is not managed, because etcd does not work there");
        }

        if (local is { State: PostgresState.Detached, IsManaged: true, IsPaused: false }
            && await _succession.CheckAsync(mayChange) is { } waiting)
        {
            return waiting;
        }

        DatabaseProbe? primary = await FindPrimaryAsync();
        if (mayChange && primary is null)
        {
            await new DatabaseUpgrade(node, cancellation).ConcludeAsync();
        }

        (long Position, long Megabytes) before = _progress;
        long megabytes = await DatabasePrograms.DataMegabytesAsync(cancellation);
        _progress = (Math.Max(before.Position, local.Position ?? 0), Math.Max(before.Megabytes, megabytes));
        bool hasSpace = MachineChecks.FreeBytes(Unit) > RebuildBytesMin;
        return Diagnose(local, primary, DatabasePrograms.DataVersion(), hasSpace, before != default && _progress != before, _isSuperseded);
    }

    public async Task RebuildAsync()
    {
        int version = (await FindPrimaryAsync())?.Version ?? throw new SetupException("no other server is the primary");
        string programs = await DatabasePrograms.RequireAsync(version, cancellation);
        await Unit.ClearAsync(cancellation);
        await (_isSuperseded ? _succession.ForgetAsync() : Task.CompletedTask);
        _progress = default;
        await DatabasePrograms.SelectAsync(programs, cancellation);
        await Unit.StartAsync(cancellation);
    }

    private async Task MaintainAsync(DatabaseProbe local)
    {
        PatroniCluster patroni = new(MachineStore.Cluster(), node, cancellation);
        // Only the primary's server decides, because the servers' leases differ while an operator changes them.
        if (local.IsLeader && !(_sinceSettings?.Elapsed < SettingsInterval))
        {
            _sinceSettings = Stopwatch.StartNew();
            await patroni.UpdateSettingsAsync(
                new(MachineFiles.Lease(MachineStore.ReadOrEmpty), MachineStore.Cluster().IsPairWithoutWitness));
        }

        // A primary with a full disk can refuse every write and still keep the leader key.
        if (local.IsLeader && MachineChecks.FreeBytes(Unit) < PrimaryBytesMin && !(_sinceHandOver?.Elapsed < HandOverInterval))
        {
            _sinceHandOver = Stopwatch.StartNew();
            if (await patroni.TryHandOverAsync())
            {
                RepairLog.Write(RepairLog.Warning, "moved the primary database to another server, because the disk is almost full");
            }
            else
            {
                _sinceHandOver = null;
            }
        }
    }

    private Task<DatabaseProbe> ProbeAsync(string server) => DatabaseProbe.ReadAsync(MachineStore.Cluster(), server, cancellation);

    private async Task<DatabaseProbe?> FindPrimaryAsync() =>
        (await Task.WhenAll(MachineStore.Cluster().JoinedServers().Except([node]).Select(ProbeAsync)))
            .FirstOrDefault(peer => peer.IsLeader);
}
