using System.Text.Json.Nodes;
using Quorate.Machine.Core.Pair;
using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Engines.Etcd;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Machine.Service.Engines.Database;

/// <summary><c>quorate database upgrade</c>: moves the private database to the newest major version of PostgreSQL.</summary>
/// <remarks>
/// With Patroni paused, pg_upgrade copies the primary's data. Storing the copy's system identifier in etcd commits the upgrade: Patroni
/// then refuses the old data on every server, and quorate-repair copies the standbys from the new primary.
/// </remarks>
internal sealed class DatabaseUpgrade(LocalMachine machine)
{
    /// <summary>In Patroni's configuration, the server that paused it for an upgrade.</summary>
    private const string Marker = "quorate_upgrade";
    private const int SpareMegabytes = 512;

    /// <summary>The port of the servers that pg_upgrade starts, as a line of postmaster.pid.</summary>
    private const string TemporaryPort = "\n50432\n";

    private static readonly string Data = EngineUnit.Database.Directory;
    private static readonly string Copy = $"{Data}.upgraded";

    /// <summary>Checks that this server has room for a second copy of the data, and returns its newest version of PostgreSQL.</summary>
    public static async Task<int?> CheckServerAsync(LocalMachine machine)
    {
        long needed = (await DatabasePrograms.DataMegabytesAsync(machine)) + SpareMegabytes;
        bool hasSpace = machine.Host.FreeBytes(EngineUnit.Database.Home) > needed * EngineUnit.Megabyte;
        SetupException.ThrowIfAny(
        [
            hasSpace ? null : $"{EngineUnit.Database.Home} needs {needed} MB of free space",
            await EngineVersions.CheckNewestPostgresAsync(machine),
        ]);
        return (await DatabasePrograms.FindAsync(null, machine))?.Version;
    }

    /// <summary>The part that runs on the primary. The old data is used again if it fails.</summary>
    public async Task ConvertAsync()
    {
        using IDisposable held = await machine.Store.LockAsync(EngineUnit.Lock);
        int from = DatabasePrograms.DataVersion(machine) ?? throw new SetupException($"{machine.Node} has no database");
        string old = await DatabasePrograms.RequireAsync(from, machine);
        string programs = await DatabasePrograms.RequireAsync(null, machine);
        machine.Host.Delete(Copy);
        await AsOwnerAsync(
            $"{programs}/initdb", "--pgdata", Copy, "--username=postgres", "--encoding=UTF8", "--locale=C", "--data-checksums");
        try
        {
            await PauseAsync();
            await AsOwnerAsync($"{old}/pg_ctl", "stop", "--pgdata", Data, "--mode=fast");
            await EngineUnit.Database.StopAsync(machine);
            await AsOwnerAsync(
                $"{programs}/pg_upgrade", "--old-bindir", old, "--old-datadir", Data, "--new-datadir", Copy,
                "--old-options", "-c synchronous_standby_names=");
            await machine.RunAsync(["mv", "--no-target-directory", Data, $"{Data}.{from}"]);
        }
        finally
        {
            await new DatabaseUpgrade(machine.Uncancelled()).ConcludeAsync();
        }
    }

    /// <summary>Ends this server's upgrade, also an interrupted one, with whichever data is in place. Otherwise does nothing.</summary>
    public async Task ConcludeAsync()
    {
        EtcdCluster etcd = EtcdCluster.OfPatroni(machine);
        if (await etcd.TryReadAsync() is not { } stored
            || JsonNode.Parse(stored.ValueOf(PatroniKeys.ConfigKey) is [_, ..] text ? text : "{}") is not JsonObject settings
            || (string?)settings[Marker] != machine.Node || (bool?)settings["pause"] != true)
        {
            return;
        }

        foreach (string directory in new[] { Data, Copy }.Where(HasTemporaryServer))
        {
            await machine.TryRunAsync(
                DatabasePrograms.AsOwner(machine, $"{EngineFiles.ProgramsLink}/pg_ctl", "stop", "--pgdata", directory, "--mode=fast"));
        }

        await machine.RunAsync(machine.Host.Exists(Data) ? ["rm", "-rf", Copy] : ["mv", Copy, Data]);
        await machine.RunAsync(["sync", "--data", EngineUnit.Database.Home]);
        string programs = await DatabasePrograms.RequireAsync(DatabasePrograms.DataVersion(machine), machine);
        await DatabasePrograms.SelectAsync(programs, machine);
        string identifier = (await AsOwnerAsync($"{programs}/pg_controldata", Data)).Split('\n')
            .Single(line => line.StartsWith("Database system identifier", StringComparison.Ordinal)).Split(':')[1].Trim();
        settings.Remove("pause");
        settings.Remove(Marker);
        KeyChange change = new(
            [(PatroniKeys.ConfigKey, stored.RevisionOf(PatroniKeys.ConfigKey))],
            [(PatroniKeys.SystemKey, identifier), (PatroniKeys.ConfigKey, settings.ToJsonString())]);
        await (await etcd.TryChangeAsync(change) ? EngineUnit.Database.StartAsync(machine)
            : throw new SetupException("Patroni's configuration was changed meanwhile") { IsTransient = true });
    }

    private bool HasTemporaryServer(string directory) =>
        machine.Host.Read($"{directory}/postmaster.pid").Contains(TemporaryPort, StringComparison.Ordinal);

    public async Task RunAsync(SetupSteps steps)
    {
        ClusterRecord cluster = machine.Cluster;
        cluster.RequireSecrets();
        SetupException.ThrowIfAny(
            [cluster.UsesExistingDatabase ? "the cluster uses an existing database, which Quorate does not manage" : null]);
        string[] servers = cluster.JoinedServers();
        int?[] installed = await Task.WhenAll(servers.Select(async server => server == machine.Node ? await CheckServerAsync(machine)
            : (await machine.Peers.SendAsync(server, SetupRequest.CheckDatabase)).PostgresVersion));
        DatabaseProbe[] probes = await ProbeAsync();
        int? newest = installed.Max();
        int primary = Array.FindIndex(probes, probe => probe.IsLeader);
        bool isDone = primary >= 0 && probes[primary].Version == newest;
        SetupException.ThrowIfAny(servers.Select((server, index) => installed[index] != newest ? $"install PostgreSQL {newest} on {server}"
            : isDone || (primary >= 0 && probes[index] is { Works: true, IsPaused: false }) ? null
            : $"PostgreSQL on {server} does not work or is paused; see quorate doctor"));
        if (!isDone)
        {
            await steps.RunAsync(
                $"convert the data on {servers[primary]} from PostgreSQL {probes[primary].Version} to {newest}; commands pause",
                () => servers[primary] == machine.Node
                    ? ConvertAsync() : machine.Peers.SendAsync(servers[primary], SetupRequest.UpgradeDatabase));
        }

        await steps.RunAsync($"wait until all servers run PostgreSQL {newest}", async () =>
        {
            await Retry.UntilAsync(
                "PostgreSQL", async () => (await ProbeAsync()).All(probe => probe.Works && probe.Version == newest), machine);
            await machine.Peers.ChangeAsync(record =>
                record.PostgresVersion == newest ? record : record with { Revision = record.Revision + 1, PostgresVersion = newest });
        });
    }

    private async Task PauseAsync()
    {
        await new PatroniCluster(machine).CallAsync(HttpMethod.Patch, "config", new() { ["pause"] = true, [Marker] = machine.Node });
        await Retry.UntilAsync("Patroni to pause", async () => (await ProbeAsync()).All(probe => probe.IsPaused), machine);
        if (!(await DatabaseInspector.ReadAsync(machine.Node, machine)).IsLeader)
        {
            throw new SetupException($"{machine.Node} is no longer the primary");
        }
    }

    private Task<DatabaseProbe[]> ProbeAsync() =>
        Task.WhenAll(machine.Cluster.JoinedServers()
            .Select(server => DatabaseInspector.ReadAsync(server, machine)));

    private Task<string> AsOwnerAsync(params string[] command) =>
        machine.RunAsync(DatabasePrograms.AsOwner(machine, command));
}
