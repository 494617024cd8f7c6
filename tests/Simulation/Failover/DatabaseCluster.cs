using System.Collections.Immutable;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Peers;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Failover;

/// <summary>Three machines with PostgreSQL, Patroni and a quorum replica each, etcd, and a client that writes to every primary.</summary>
/// <remarks>With a witness, the third machine has only its replica, and strict mode is off.</remarks>
internal sealed class DatabaseCluster : IDatabaseServers
{
    public static readonly QuorumTiming Timing = QuorumTiming.For(TimeSpan.FromSeconds(3));
    public static readonly ImmutableArray<Host> ReplicaHosts = [Host.Q1, Host.Q2, Host.Q3];

    private const int WriteInterval = 200;
    private const int WatchLagMax = 1_600;

    private int _timeline;
    private long _commits;

    public DatabaseCluster(World world, Network network, bool hasWitness)
    {
        (World, Network) = (world, network);
        Etcd = new Etcd(world, Network);
        Machines = [.. new[] { Host.N1, Host.N2, Host.N3 }.Select(host => new PostgresServer(world, Network, host))];
        Servers = hasWitness ? Machines[..2] : Machines;
        (Judge, Commits) = (new FailoverJudge(this), new CommitJudge(this));
        Etcd.Put(
            PatroniKeys.ConfigKey,
            $$"""{"synchronous_mode":true,"synchronous_node_count":2,"synchronous_mode_strict":"{{!hasWitness}}"}""");
        Etcd.Put(PatroniKeys.SyncKey, PatroniProcess.SyncValue(Servers[0].Name, []));
        Boot(0);
        Boot(1);
        Boot(2);
        Work();
    }

    public World World { get; }

    public Network Network { get; }

    public Etcd Etcd { get; }

    public FailoverJudge Judge { get; }

    public CommitJudge Commits { get; }

    public ImmutableArray<PostgresServer> Machines { get; }

    /// <summary>The machines that run PostgreSQL.</summary>
    public ImmutableArray<PostgresServer> Servers { get; }

    public IEnumerable<string> Names => Servers.Select(server => server.Name);

    public PatroniProcess?[] Patronis { get; } = new PatroniProcess?[3];

    public ReleasingReplica?[] Replicas { get; } = new ReleasingReplica?[3];

    /// <summary>The server that was promoted last.</summary>
    public PostgresServer? Primary { get; private set; }

    public void Boot(int machine)
    {
        Machines[machine].Boot();
        Patronis[machine] = machine < Servers.Length ? new PatroniProcess(this, Servers[machine]) : null;
        Patronis[machine]?.Start();
        Replicas[machine] = new ReleasingReplica(this, ReplicaHosts[machine], Machines[machine]);
    }

    /// <summary>True when the Patroni of <paramref name="asked"/> responds to another member.</summary>
    public bool RespondsTo(PostgresServer asked, PostgresServer asking) =>
        Patronis[Servers.IndexOf(asked)] is { Life: { IsDead: false, IsPaused: false } } && Network.Connects(asked.Host, asking.Host);

    public void Promote(PostgresServer server)
    {
        World.Tell($"{server.Name} is promoted");
        server.Promote(++_timeline);
        Primary = server;
        Commits.RequireAllCommits(server, "is promoted");
    }

    public Task<T> CallEtcdAsync<T>(Life patroni, long timeout, Func<Etcd, T> request) =>
        Etcd.CallAsync(patroni, timeout, () => request(Etcd));

    public void WatchLeader(Life patroni, Action changed) =>
        Etcd.LeaderChanged += () => Network.Post(Host.Etcd, patroni, WatchLagMax, changed);

    private void Work()
    {
        PostgresServer[] primaries = [.. Servers.Where(server => server is { IsPrimary: true, IsRunning: true })];
        Array.ForEach(primaries, primary => primary.Write(++_commits));
        Servers.ToList().ForEach(server => server.Replicate());
        Commits.Acknowledge([.. primaries.SelectMany(primary => primary.Confirm())]);
        World.After(WriteInterval, null, Work);
    }
}
