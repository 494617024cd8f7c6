using System.CommandLine;
using System.Text.Json.Nodes;
using Quorate.Cli.Repair;

namespace Quorate.Cli.Setup;

/// <summary><c>quorate database upgrade</c>: moves the private database to the newest major version of PostgreSQL.</summary>
/// <remarks>
/// With Patroni paused, pg_upgrade copies the primary's data. Storing the copy's system identifier in etcd commits the upgrade: Patroni
/// then refuses the old data on every server, and quorate-repair copies the standbys from the new primary.
/// </remarks>
internal sealed class DatabaseUpgrade(string node, CancellationToken cancellation)
{
    /// <summary>In Patroni's configuration, the server that paused it for an upgrade.</summary>
    private const string Marker = "quorate_upgrade";
    private const string Keys = "/service/quorate";
    private const int SpareMegabytes = 512;

    /// <summary>The port of the servers that pg_upgrade starts, as a line of postmaster.pid.</summary>
    private const string TemporaryPort = "\n50432\n";

    private static readonly string Data = EngineUnit.Database.Directory;
    private static readonly string Copy = $"{Data}.upgraded";
    private static readonly string Home = Path.GetDirectoryName(Data) ?? "/";

    private readonly ServerPeers _peers = new(cancellation);

    public static Command Create() => new("database", "Manage the PostgreSQL cluster that quorate init created.")
    {
        SetupSteps.Define(
            new("upgrade", "Move the database to the newest installed PostgreSQL. Services keep running. Run it on a server."),
            (_, steps, cancellation) => new DatabaseUpgrade(MachineStore.State().Node, cancellation).RunAsync(steps)),
    };

    /// <summary>Checks that this server has room for a second copy of the data, and returns its newest version of PostgreSQL.</summary>
    public static async Task<int?> CheckServerAsync(CancellationToken cancellation)
    {
        long needed = (await DatabasePrograms.DataMegabytesAsync(cancellation)) + SpareMegabytes;
        bool hasSpace = MachineChecks.FreeBytes(EngineUnit.Database) > needed * MachineChecks.Megabyte;
        Preflight.Require([hasSpace ? null : $"{Home} needs {needed} MB of free space"]);
        return (await PatroniCluster.FindProgramsAsync(null, cancellation))?.Version;
    }

    /// <summary>The part that runs on the primary. The old data is used again if it fails.</summary>
    public async Task ConvertAsync()
    {
        await using FileStream held = await MachineStore.LockAsync(EngineUnit.Lock, cancellation);
        int from = DatabasePrograms.DataVersion() ?? throw new SetupException($"{node} has no database");
        string old = await DatabasePrograms.RequireAsync(from, cancellation);
        string programs = await DatabasePrograms.RequireAsync(null, cancellation);
        await SystemProgram.RunAsync(["rm", "-rf", Copy], cancellation);
        await AsOwnerAsync($"{programs}/initdb", "--pgdata", Copy, "--encoding=UTF8", "--locale=C", "--data-checksums");
        try
        {
            await PauseAsync();
            await AsOwnerAsync($"{old}/pg_ctl", "stop", "--pgdata", Data, "--mode=fast");
            await EngineUnit.Database.StopAsync(cancellation);
            await AsOwnerAsync(
                $"{programs}/pg_upgrade", "--old-bindir", old, "--old-datadir", Data, "--new-datadir", Copy,
                "--old-options", "-c synchronous_standby_names=");
            await SystemProgram.RunAsync(["mv", "--no-target-directory", Data, $"{Data}.{from}"], cancellation);
        }
        finally
        {
            await new DatabaseUpgrade(node, CancellationToken.None).ConcludeAsync();
        }
    }

    /// <summary>Ends this server's upgrade, also an interrupted one, with whichever data is in place. Otherwise does nothing.</summary>
    public async Task ConcludeAsync()
    {
        EtcdCluster etcd = EtcdCluster.OfPatroni(node, cancellation);
        if (await etcd.TryReadAsync($"{Keys}/config") is not { } stored || JsonNode.Parse(stored.Value) is not JsonObject settings
            || (string?)settings[Marker] != node || (bool?)settings["pause"] != true)
        {
            return;
        }

        foreach (string directory in new[] { Data, Copy }.Where(HasTemporaryServer))
        {
            await SystemProgram.TryRunAsync(
                DatabasePrograms.AsOwner($"{PatroniCluster.ProgramsLink}/pg_ctl", "stop", "--pgdata", directory, "--mode=fast"),
                cancellation);
        }

        await SystemProgram.RunAsync(Path.Exists(Data) ? ["rm", "-rf", Copy] : ["mv", Copy, Data], cancellation);
        await SystemProgram.RunAsync(["sync", Home], cancellation);
        string programs = await DatabasePrograms.RequireAsync(DatabasePrograms.DataVersion(), cancellation);
        await DatabasePrograms.SelectAsync(programs, cancellation);
        string identifier = (await AsOwnerAsync($"{programs}/pg_controldata", Data)).Split('\n')
            .Single(line => line.StartsWith("Database system identifier", StringComparison.Ordinal)).Split(':')[1].Trim();
        settings.Remove("pause");
        settings.Remove(Marker);
        await etcd.WriteIfUnchangedAsync(stored, [($"{Keys}/initialize", identifier), (stored.Key, settings.ToJsonString())]);
        await EngineUnit.Database.StartAsync(cancellation);
    }

    private static bool HasTemporaryServer(string directory) =>
        MachineStore.ReadOrEmpty($"{directory}/postmaster.pid").Contains(TemporaryPort, StringComparison.Ordinal);

    private async Task RunAsync(SetupSteps steps)
    {
        ClusterRecord cluster = MachineStore.Cluster();
        cluster.RequireSecrets();
        Preflight.Require([cluster.UsesExistingDatabase ? "the cluster uses an existing database, which Quorate does not manage" : null]);
        string[] servers = cluster.JoinedServers();
        int?[] installed = await Task.WhenAll(servers.Select(async server => server == node ? await CheckServerAsync(cancellation)
            : (await _peers.SendAsync(server, SetupRequest.CheckDatabase)).PostgresVersion));
        DatabaseProbe[] probes = await ProbeAsync();
        int? newest = installed.Max();
        int primary = Array.FindIndex(probes, probe => probe.IsLeader);
        bool isDone = primary >= 0 && probes[primary].Version == newest;
        Preflight.Require(servers.Select((server, index) => installed[index] != newest ? $"install PostgreSQL {newest} on {server}"
            : isDone || (primary >= 0 && probes[index] is { Works: true, IsPaused: false }) ? null
            : $"PostgreSQL on {server} does not work or is paused; see quorate doctor"));
        if (!isDone)
        {
            await steps.RunAsync(
                $"convert the data on {servers[primary]} from PostgreSQL {probes[primary].Version} to {newest}; commands pause",
                () => servers[primary] == node ? ConvertAsync() : _peers.SendAsync(servers[primary], SetupRequest.UpgradeDatabase));
        }

        await steps.RunAsync($"wait until all servers run PostgreSQL {newest}", async () =>
        {
            await Retry.UntilAsync(
                "PostgreSQL", async () => (await ProbeAsync()).All(probe => probe.Works && probe.Version == newest), cancellation);
            await _peers.ChangeAsync(record =>
                record.PostgresVersion == newest ? record : record with { Revision = record.Revision + 1, PostgresVersion = newest });
        });
    }

    private async Task PauseAsync()
    {
        await EngineApi.SendAsync(
            HttpMethod.Patch, PatroniCluster.Url(node, "config"), new() { ["pause"] = true, [Marker] = node }, cancellation);
        await Retry.UntilAsync("Patroni to pause", async () => (await ProbeAsync()).All(probe => probe.IsPaused), cancellation);
        if (!(await DatabaseProbe.ReadAsync(MachineStore.Cluster(), node, cancellation)).IsLeader)
        {
            throw new SetupException($"{node} is no longer the primary");
        }
    }

    private Task<DatabaseProbe[]> ProbeAsync() =>
        Task.WhenAll(MachineStore.Cluster().JoinedServers()
            .Select(server => DatabaseProbe.ReadAsync(MachineStore.Cluster(), server, cancellation)));

    private Task<string> AsOwnerAsync(params string[] command) =>
        SystemProgram.RunAsync(DatabasePrograms.AsOwner(command), cancellation);
}
