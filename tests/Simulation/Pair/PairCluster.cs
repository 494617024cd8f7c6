using System.Collections.Immutable;
using Quorate.Quorum.Core.Peers;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Failover;

namespace Quorate.Tests.Simulation.Pair;

/// <summary>Two machines with the engines and the shipped loop of quorate-pair, and a client that writes to any primary.</summary>
internal sealed class PairCluster : IDatabaseServers
{
    private const int WriteInterval = 200;

    private int _timeline;
    private long _commits;

    public PairCluster(World world, Network network)
    {
        (World, Network) = (world, network);
        Machines = [new(this, Host.N1, Host.Q1, Host.S1), new(this, Host.N2, Host.Q2, Host.S2)];
        Servers = [.. Machines.Select(machine => machine.Database)];
        Judge = new CommitJudge(this);
        EtcdGroup first = Machines[0].Member.Create();
        first.Store.Put(PatroniKeys.ConfigKey, """{"synchronous_mode":true}""");
        first.Store.Put(PatroniKeys.SyncKey, PatroniProcess.SyncValue(Servers[0].Name, []));
        Machines[0].Boot();
        Machines[1].Boot();
        Work();
    }

    public World World { get; }

    public Network Network { get; }

    public ImmutableArray<PairServer> Machines { get; }

    public ImmutableArray<PostgresServer> Servers { get; }

    public CommitJudge Judge { get; }

    public PostgresServer? Primary { get; private set; }

    /// <summary>The image can be that of a sole voter.</summary>
    public bool HasEarlierImage { get; set; }

    public bool IsRedundant =>
        Machines.All(machine => machine is { IsRunning: true, Loop.Current: { IsArmed: true, Etcd.Voters.Length: 2 } });

    public bool RespondsTo(PostgresServer asked, PostgresServer asking) =>
        Machines[Servers.IndexOf(asked)].Patroni is { Life: { IsDead: false, IsPaused: false } }
        && Network.Connects(asked.Host, asking.Host);

    public void Promote(PostgresServer server)
    {
        World.Tell($"{server.Name} is promoted");
        server.Promote(++_timeline);
        Primary = server;
        Judge.RequireAllCommits(server, "is promoted");
    }

    /// <summary>Gives up the peer's history. A survivor that was never demoted is the newest primary again.</summary>
    public void ContinueWith(PostgresServer survivor)
    {
        Judge.AcceptLoss(survivor);
        Primary = survivor.IsPrimary ? survivor : Primary;
    }

    public Task<T> CallEtcdAsync<T>(Life patroni, long timeout, Func<Etcd, T> request)
    {
        PairServer machine = Machines.Single(candidate => candidate.Database.Host == patroni.Host);
        return machine.Member.CallAsync(patroni, timeout, machine.FindRoutedGroup, group => request(group.Store));
    }

    /// <summary>The model of Patroni only polls here, which is the slower case.</summary>
    public void WatchLeader(Life patroni, Action changed)
    {
    }

    private void Work()
    {
        PostgresServer[] primaries = [.. Servers.Where(server => server is { IsPrimary: true, IsRunning: true })];
        Array.ForEach(primaries, primary => primary.Write(++_commits));
        Servers.ToList().ForEach(server => server.Replicate());
        Judge.Acknowledge([.. primaries.SelectMany(primary => primary.Confirm())]);
        if (!Judge.IsLossAccepted && !HasEarlierImage
            && Machines.All(machine => machine.Member.Group?.Voters is [var voter] && voter == machine))
        {
            World.Violate("both servers are sole voters");
        }

        if (Machines.Any(machine => machine.Member.Group is { Voters.Count: 2, Store.Keys.IsStrict: false }))
        {
            World.Violate("etcd has two voters, and strict mode is off");
        }

        World.After(WriteInterval, null, Work);
    }
}
