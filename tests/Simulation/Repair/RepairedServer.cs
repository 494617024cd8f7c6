using Quorate.Machine.Core;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Engines;
using Quorate.Machine.Service.Engines.Database;
using Quorate.Machine.Service.Host;
using Quorate.Machine.Service.Repair;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Failover;

namespace Quorate.Tests.Simulation.Repair;

/// <summary>One server's files and units, on which the shipped repair of etcd and PostgreSQL runs.</summary>
internal sealed class RepairedServer(RepairCluster cluster, int index) : IHost
{
    private const string Programs = "/usr/lib/postgresql/15/bin";

    private readonly World _world = cluster.World;
    private readonly Dictionary<string, string> _files = [];

    public PostgresServer Database => cluster.Engines.Servers[index];

    public string Name => Database.Name;

    public Life? Process { get; private set; }

    public bool IsManaged => cluster.Engines.Patronis[index] is { Life: { IsDead: false, IsPaused: false } };

    public bool HasEtcdData { get; private set; } = true;

    public bool IsEtcdDamaged { get; set; }

    /// <summary>The member accepts connections, but each request times out.</summary>
    public bool IsEtcdStalled { get; set; }

    public Dictionary<EngineUnit, EngineWatch> Watches { get; } = [];

    public bool IsEtcdStopped { get; private set; }

    /// <summary>A restart can be over before a test looks.</summary>
    public bool WasEtcdStopped { get; private set; }

    public bool EtcdResponds => Database.Machine is { IsDead: false, IsPaused: false } && !IsEtcdStopped && !IsEtcdDamaged && HasEtcdData;

    public bool IsStoppedByHand { get; set; }

    public bool IsDiskFull { get; set; }

    /// <summary>The time for which a login waits, from any server.</summary>
    public int LoginMilliseconds { get; set; }

    public TimeProvider Time { get; private set; } = TimeProvider.System;

    public HttpMessageInvoker Http => field ??= new(new EngineResponses(cluster, this));

    public void Boot()
    {
        cluster.Engines.Boot(index);
        (IsEtcdStopped, IsStoppedByHand) = (false, false);
        Delete([.. _files.Keys.Where(path => path.StartsWith("/run/", StringComparison.Ordinal))]);
        StartRepair();
    }

    public void StartRepair()
    {
        _files[MachinePaths.RecordFile] = MachineJson.Write(cluster.Record);
        _files[MachinePaths.StateFile] = MachineJson.Write(new MachineState(Name, Name) { IsComplete = true });
        Array.ForEach(new MachineLayout(cluster.Record, Name).CertificateFiles, file => _files[file] = SimulatedCertificate.Text);
        Process?.Die();
        Life process = Process = _world.NewProcess($"repair {Name}", Database.Host, Database.Machine);
        Time = new SimulatedTime(_world, process, () => SimulatedCluster.Epoch.AddMilliseconds(_world.Now));
        LocalMachine machine = new(this, default);
        foreach (IEngine engine in IEngine.Of(machine).Where(engine => engine.Unit != EngineUnit.Broker))
        {
            EngineWatch watch = Watches[engine.Unit] = new(engine.CreateRepair(), machine);
            _world.Begin(process, () => Loops.RepeatAsync(watch.CheckAsync, RepairService.CheckInterval, machine));
        }

        if (cluster.WatchesPrimary)
        {
            _world.Begin(process, () => Loops.RepeatAsync(new PrimaryWatch(machine).CheckAsync, PrimaryWatch.Interval, machine));
        }
    }

    public void StopDatabase()
    {
        cluster.Engines.Patronis[index]?.Stop();
        (cluster.Engines.Patronis[index], Database.IsStopped) = (null, true);
    }

    public void StartDatabase()
    {
        if (cluster.Engines.Patronis[index] is null)
        {
            Database.IsStopped = false;
            (cluster.Engines.Patronis[index] = new(cluster.Engines, Database)).Start();
        }
    }

    /// <summary>PostgreSQL and Patroni stand still until their unit is stopped.</summary>
    public void HangDatabase()
    {
        cluster.Engines.Patronis[index]?.Life.Die();
        Database.IsStopped = true;
    }

    public string Read(string path) =>
        path == $"{EngineUnit.Database.Directory}/PG_VERSION" && Database.HasData ? "15" : _files.GetValueOrDefault(path, "");

    public string ReadKernel(string path) => "";

    public bool Exists(string path) =>
        path == EngineUnit.Database.Directory ? Database.HasData
        : path == EngineUnit.Etcd.Directory ? HasEtcdData
        : _files.ContainsKey(path) || path == $"{Programs}/postgres";

    public DateTimeOffset WrittenAt(string path) => default;

    public long FreeBytes(string directory) => IsDiskFull ? 100 * EngineUnit.Megabyte : long.MaxValue;

    public void Write(GeneratedFile file) => _files[file.Path] = file.Text;

    public void Move(string from, string to) => Delete(from);

    public void Delete(params string[] paths)
    {
        Array.ForEach(paths, path => _files.Remove(path));
        if (paths.Contains(EngineUnit.Database.Directory) && Database.HasData)
        {
            Database.Discard();
            cluster.JudgeDiscardedDatabase(this);
        }

        if (paths.Contains(EngineUnit.Etcd.Directory) && HasEtcdData)
        {
            (HasEtcdData, IsEtcdDamaged) = (false, false);
            cluster.JudgeDiscardedMember(this);
        }
    }

    public IDisposable? TryLock(string name, bool isShared = false) => Stream.Null;

    public async Task<string> RunAsync(string[] command, TimeSpan? timeMax, byte[]? input, CancellationToken cancellation)
    {
        await DelayAsync(_world.Chance.Between(1, command is [_, "stop", ..] ? cluster.StopMillisecondsMax : 300));
        return command switch
        {
            ["systemctl", "daemon-reload"] or ["chown" or "ln" or "sync" or "find" or "setpriv", ..] => "",
            ["systemctl", "show", .., "ActiveState", var unit] =>
                (unit == EngineUnit.Etcd.Name ? IsEtcdStopped : cluster.Engines.Patronis[index] is null) ? "inactive" : "active",
            ["systemctl", var verb and ("start" or "enable" or "stop"), .., var unit] => Switch(unit, isOn: verb != "stop"),
            ["du", ..] => $"{Database.Log.Count}\t",
            [$"{Programs}/postgres", "--version"] => "postgres (PostgreSQL) 15.1",
            _ => throw new InvalidOperationException($"not simulated: {string.Join(' ', command)}"),
        };
    }

    public async Task<object?[][]> QueryAsync(
        string connection, string statement, (string Name, object Value)[] values, CancellationToken cancellation)
    {
        string host = connection.Split("Host=")[1].Split(';')[0];
        RepairedServer asked = await ReachAsync(host == EngineFiles.SocketDirectory ? Name : host);
        PostgresServer database = asked.Database;
        bool isPooled = connection.EndsWith(LocalMachine.Pooled, StringComparison.Ordinal);
        bool isRefused = database.Refused.Contains(Database) && !(isPooled && database.KeepsConnections);
        if (isRefused || asked.LoginMilliseconds > 0)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(isRefused ? 4_000 : asked.LoginMilliseconds), Time, cancellation);
        }

        if (isRefused)
        {
            throw new TimeoutException($"the port of {asked.Name} does not respond");
        }

        if (!database.IsRunning || !database.HasData)
        {
            throw database.HasData && cluster.Engines.Patronis[cluster.Servers.IndexOf(asked)] is not null
                ? new TimeoutException() : new IOException("connection refused");
        }

        if (statement == PrimaryWatch.Statement)
        {
            return [[cluster.IsMaintenance, ""]];
        }

        // Without a leader, Patroni lets a standby follow nobody.
        if (!database.IsPrimary && asked.IsManaged && cluster.EtcdWorks(asked) && cluster.Engines.Etcd.Keys.Leader is null)
        {
            database.Follow(null);
        }

        bool isPrimary = database.IsPrimary || (asked != this && _world.Breaks(Mutation.RebuildWithoutPrimary));
        return
        [
            [
                !isPrimary, database.Upstream is { } upstream && database.StreamsFrom(upstream), Time.GetUtcNow().ToUnixTimeSeconds(),
                database.Upstream is null ? (long)database.Log.Count : null,
            ],
        ];
    }

    public async Task<SetupResponse> SendAsync(string server, SetupRequest request, CancellationToken cancellation) =>
        await ReachAsync(server).OrNullAsync() is null ? throw new SetupException($"no response from {server}") { IsTransient = true }
            : new()
            {
                Revision = cluster.Record.Revision, Cluster = cluster.Record,
                Facts = new(server) { Revision = cluster.Record.Revision, KnowsSender = true },
            };

    public void Log(LogEvent id, string text) => _world.Tell($"{Process}: {text}");

    /// <exception cref="TimeoutException">That machine is down or cut off.</exception>
    public async Task<RepairedServer> ReachAsync(string name, bool isEtcd = false)
    {
        RepairedServer other = cluster.Servers.Single(server => server.Name == name);
        await DelayAsync(_world.Chance.Between(1, 50));
        if (cluster.Connects(this, other) && !(isEtcd && other.IsEtcdStalled))
        {
            return other;
        }

        await DelayAsync(3_900);
        throw new TimeoutException($"{name} does not respond");
    }

    private Task DelayAsync(int milliseconds) => Task.Delay(TimeSpan.FromMilliseconds(milliseconds), Time);

    private string Switch(string unit, bool isOn)
    {
        cluster.JudgeRepair(this, unit, isOn);
        if (unit == EngineUnit.Etcd.Name)
        {
            (IsEtcdStopped, WasEtcdStopped) = (!isOn, WasEtcdStopped || !isOn);
            HasEtcdData |= isOn && cluster.Members.TryGetValue(Name, out bool votes) && !votes;
        }
        else
        {
            (isOn ? StartDatabase : (Action)StopDatabase)();
        }

        return "";
    }
}
