using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorate.Machine.Core;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Core.Returning;
using Quorate.Machine.Service.Host;
using Quorate.Machine.Service.Joining;
using Quorate.Machine.Service.Pair;
using Quorate.Machine.Service.Returning;
using Quorate.Quorum.Core;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Failover;
using Quorate.Tests.Simulation.Repair;
using Quorate.Tests.Simulation.Sites;

namespace Quorate.Tests.Simulation.Upkeep;

/// <summary>A whole machine and the engines of the others, as one process of the machine service sees them.</summary>
internal sealed class SiteHost(Site site, SiteMachine machine, Life process) : HttpMessageHandler, IHost
{
    private const string Postgres = "/usr/lib/postgresql/15/bin/postgres";
    private const int ConnectTimeout = 3_000;

    private readonly World _world = site.World;
    private readonly MachineService _own = machine.Service!;

    public TimeProvider Time { get; } =
        new SimulatedTime(site.World, process, () => SimulatedCluster.Epoch.AddMilliseconds(site.World.Now));

    public HttpMessageInvoker Http => field ??= new(this);

    public string Read(string path) => path switch
    {
        MachinePaths.PositionFile => site.Cluster.SavedPositions.GetValueOrDefault(machine.QuorumHost) is var seen
            ? MachineJson.Write(new CommitPosition(seen.Era, seen.Sequence)) : "",
        PairMachine.StateFile => machine.Pair?.State is { } state ? MachineJson.Write(state) : "",
        _ when path == $"{EngineUnit.Database.Directory}/PG_VERSION" => machine.Postgres.HasData ? "15" : "",
        _ => _own.Files.GetValueOrDefault(path, ""),
    };

    public string ReadKernel(string path) => _own.IsStarved && !_world.Breaks(Mutation.SlowIsBroken)
        && path.EndsWith("cpu.pressure", StringComparison.Ordinal) ? $"some avg10=95.00 total={_world.Now * 950}" : "";

    public bool Exists(string path) => path == EngineUnit.Database.Directory ? machine.Postgres.HasData
        : path == PairMachine.StateFile ? machine.Pair?.State is not null : path == Postgres || _own.Has(path);

    public DateTimeOffset WrittenAt(string path) => path != MachinePaths.PositionFile ? default
        : SimulatedCluster.Epoch.AddMilliseconds(site.Cluster.Installations[machine.QuorumHost].PositionSavedAt);

    public long FreeBytes(string directory) => long.MaxValue;

    public void Write(GeneratedFile file) => _own.Files[file.Path] = file.Text;

    public void Move(string from, string to) => Delete(from);

    public void Delete(params string[] paths)
    {
        Array.ForEach(paths, path => _own.Files.Remove(path));
        if (paths.Contains(EngineUnit.Database.Directory) && machine.Postgres.HasData)
        {
            machine.Postgres.Discard();
            site.Commits.RequireAllCommits(site.Furthest, $"remains after the rebuild of {machine.Name}");
        }
    }

    public IDisposable? TryLock(string name, bool isShared = false) => Stream.Null;

    public async Task<string> RunAsync(string[] command, TimeSpan? timeMax, byte[]? input, CancellationToken cancellation)
    {
        await DelayAsync(_world.Chance.Between(1, 100));
        if (command is ["systemctl", "start" or "stop", .., var unit])
        {
            _own.SwitchUnit(unit, isOn: command[1] == "start");
        }

        return command switch
        {
            ["systemctl", "show", ..] =>
                machine.IsUp || (_own.Record.Founding > 0 && !_own.Has(SiteUpkeep.RestoredFile)) ? "active" : "inactive",
            ["systemctl" or "chown" or "ln" or "sync" or "find" or "setpriv", ..] => "",
            ["du", ..] => $"{machine.Postgres.Log.Count}\t",
            [Postgres, "--version"] => "postgres (PostgreSQL) 15.1",
            _ => throw new InvalidOperationException($"not simulated: {string.Join(' ', command)}"),
        };
    }

    public async Task<object?[][]> QueryAsync(
        string connection, string statement, (string Name, object Value)[] values, CancellationToken cancellation)
    {
        SiteMachine asked = await ReachAsync(connection.Split("Host=")[1].Split(';')[0]);
        PostgresServer database = asked.Postgres is { IsRunning: true, HasData: true } running ? running : throw new IOException("refused");
        ArbiterState state = site.Database.StateOf(database);
        bool streams = database.Upstream is { } upstream && database.StreamsFrom(upstream);
        return statement == CopyWatch.PositionQuery ? [[state.Era, state.Sequence, database.IsPrimary, true]]
            : [[!database.IsPrimary, streams, Time.GetUtcNow().ToUnixTimeSeconds(), streams ? null : (long)database.Log.Count]];
    }

    public async Task<SetupResponse> SendAsync(string server, SetupRequest request, CancellationToken cancellation) =>
        await ReachAsync(server).OrNullAsync() is { } asked
            ? await SetupServer.HandleAsync(request, new(new SiteHost(site, asked, process), default))
            : throw new SetupException($"no response from {server}") { IsTransient = true };

    public void Log(LogEvent id, string text) => _world.Tell($"{process}: {text}");

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        Uri url = request.RequestUri!;
        JsonNode body = JsonNode.Parse(request.Content is null ? "{}" : await request.Content.ReadAsStringAsync(default))!;
        SiteMachine asked = await ReachAsync(url.Host);
        Etcd? etcd = !asked.IsUp ? null
            : asked.Pair is { } pair ? (url.Port == Ports.Etcd ? pair.Member.Serving : pair.FindRoutedGroup())?.Store
            : site.Cluster.Network.Connects(asked.Postgres.Host, Host.Etcd) ? site.Trio?.Etcd : null;
        object? response = etcd is null ? null
            : url.Port == Ports.Patroni ? OfPatroni(asked, etcd, url.AbsolutePath) : EtcdRequests.Serve(etcd, url.AbsolutePath, body);
        return new(response is null ? HttpStatusCode.ServiceUnavailable : HttpStatusCode.OK)
        {
            Content = new StringContent(JsonSerializer.Serialize(response)),
        };
    }

    private object? OfPatroni(SiteMachine asked, Etcd etcd, string path) =>
        asked.Patroni is { Life: { IsDead: false, IsPaused: false } }
            ? EngineResponses.OfPatroni(asked.Postgres, etcd, path, Time.GetUtcNow().ToUnixTimeSeconds()) : null;

    private async Task<SiteMachine> ReachAsync(string name)
    {
        SiteMachine other = site.Machines.FirstOrDefault(each => each.Name.Value == name, machine);
        await DelayAsync(other.Service!.IsReachedFrom(machine) ? _world.Chance.Between(1, 30) : ConnectTimeout);
        return other.Service.IsReachedFrom(machine) ? other : throw new TimeoutException($"{name} does not respond");
    }

    private Task DelayAsync(int milliseconds) => Task.Delay(TimeSpan.FromMilliseconds(milliseconds), Time);
}
