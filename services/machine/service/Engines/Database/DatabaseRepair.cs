using Quorate.Machine.Core.Repair;
using Quorate.Machine.Core.Returning;
using Quorate.Machine.Service.Engines.Etcd;

namespace Quorate.Machine.Service.Engines.Database;

/// <summary>Restarts this server's PostgreSQL if it hangs, and copies it from the primary if it cannot replicate.</summary>
/// <remarks>Only Patroni promotes. Data is replaced only while another server is the primary, and so has every commit.</remarks>
internal sealed class DatabaseRepair(LocalMachine machine) : IEngineRepair
{
    private const long RebuildBytesMin = 256 * EngineUnit.Megabyte;
    private const long PrimaryBytesMin = 64 * EngineUnit.Megabyte;

    private static readonly TimeSpan HandOverInterval = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan SettingsInterval = TimeSpan.FromMinutes(1);

    /// <summary>A probe costs a login and two TLS handshakes with Patroni, so without an alarm it is made only this often.</summary>
    private static readonly TimeSpan CalmInterval = TimeSpan.FromSeconds(20);

    private readonly SuccessionWatch _succession = new(machine);
    private bool _isSuperseded;
    private (long Position, long Megabytes) _progress;
    private Moment? _sinceHandOver;
    private Moment? _sinceSettings;
    private Moment? _sinceWorked;
    private string? _role;

    public EngineUnit Unit => EngineUnit.Database;

    public async Task<bool> WorksAsync(string server) => (await ProbeAsync(server)).Works;

    public async Task<Diagnosis> DiagnoseAsync(bool mayChange)
    {
        if (await IsUnchangedAsync() && _sinceWorked?.Elapsed < CalmInterval)
        {
            return Diagnosis.Working;
        }

        _sinceWorked = null;
        DatabaseProbe local = await ProbeAsync(machine.Node);
        _isSuperseded = await _succession.IsSupersededAsync(local) || machine.Host.Exists(BootFiles.Obsolete);
        if (local is { Works: true, IsPaused: false } && !_isSuperseded)
        {
            _progress = default;
            await (mayChange ? MaintainAsync(local) : Task.CompletedTask);
            _sinceWorked = machine.Mark();
            return Diagnosis.Working;
        }

        // Patroni uses only the local etcd member. Without it, a restart changes nothing and a copy cannot begin.
        if (!local.IsManaged && !await EtcdCluster.OfPatroni(machine).WorksAsync())
        {
            return new("is not managed, because etcd does not work there");
        }

        if (local is { State: PostgresState.Detached, IsManaged: true, IsPaused: false }
            && await _succession.CheckAsync(mayChange) is { } waiting)
        {
            return waiting;
        }

        DatabaseProbe? primary = await FindPrimaryAsync();
        if (primary is null && local.IsManaged && machine.Store.Read<Diagnosis>(BootFiles.Behind) is { } behind)
        {
            return behind;
        }

        if (mayChange && primary is null)
        {
            await new DatabaseUpgrade(machine).ConcludeAsync();
        }

        (long Position, long Megabytes) before = _progress;
        long megabytes = await DatabasePrograms.DataMegabytesAsync(machine);
        _progress = (Math.Max(before.Position, local.Position ?? 0), Math.Max(before.Megabytes, megabytes));
        bool hasSpace = machine.Host.FreeBytes(Unit.Home) > RebuildBytesMin;
        return EngineDiagnosis.OfDatabase(
            local, primary, DatabasePrograms.DataVersion(machine), hasSpace, before != default && _progress != before, _isSuperseded);
    }

    public async Task RebuildAsync()
    {
        int version = (await FindPrimaryAsync())?.Version ?? throw new SetupException("no other server is the primary");
        string programs = await DatabasePrograms.RequireAsync(version, machine);
        await Unit.ClearAsync(machine);
        machine.Host.Delete(BootFiles.Obsolete);
        await (_isSuperseded ? _succession.ForgetAsync() : Task.CompletedTask);
        _progress = default;
        await DatabasePrograms.SelectAsync(programs, machine);
        await Unit.StartAsync(machine);
    }

    /// <summary>True if there is no alarm, and a lasting session sees the same role and WAL receiver as in the previous round.</summary>
    private async Task<bool> IsUnchangedAsync()
    {
        string? before = _role;
        _role = machine.Alarm.IsRaised || machine.Host.Exists(BootFiles.Obsolete) ? null : (await machine.QueryAsync(
            DatabaseAccess.WriterConnection(machine.Cluster, machine.Node) + LocalMachine.Pooled,
            "SELECT concat(pg_is_in_recovery(), (SELECT pid FROM pg_stat_wal_receiver))").OrNullAsync())?[0][0] as string;
        return _role is not null && _role == before;
    }

    private async Task MaintainAsync(DatabaseProbe local)
    {
        PatroniCluster patroni = new(machine);
        // Only the primary's server decides, because the servers' leases differ while an operator changes them.
        if (local.IsLeader && !(_sinceSettings?.Elapsed < SettingsInterval))
        {
            _sinceSettings = machine.Mark();
            await patroni.UpdateSettingsAsync(new(machine.Lease, machine.Cluster.IsPairWithoutWitness));
        }

        // A primary with a full disk can refuse every write and still keep the leader key.
        if (local.IsLeader && machine.Host.FreeBytes(Unit.Home) < PrimaryBytesMin && !(_sinceHandOver?.Elapsed < HandOverInterval))
        {
            _sinceHandOver = machine.Mark();
            if (await patroni.TryHandOverAsync())
            {
                machine.Host.Log(LogEvent.Repair, "moved the primary database to another server, because the disk is almost full");
            }
            else
            {
                _sinceHandOver = null;
            }
        }
    }

    private Task<DatabaseProbe> ProbeAsync(string server) => DatabaseInspector.ReadAsync(server, machine);

    private async Task<DatabaseProbe?> FindPrimaryAsync() =>
        (await Task.WhenAll(machine.Layout.PeersOf(Unit).Select(ProbeAsync)))
            .FirstOrDefault(peer => peer.IsLeader);
}
