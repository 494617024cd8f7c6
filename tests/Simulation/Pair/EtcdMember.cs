using Quorate.Machine.Core.Pair;
using Quorate.Machine.Service.Pair;
using Quorate.Quorum.Core.Peers;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Failover;

namespace Quorate.Tests.Simulation.Pair;

/// <summary>One etcd cluster of a pair. It works while all of its voters run and reach each other.</summary>
internal sealed class EtcdGroup
{
    private readonly Network _network;

    public EtcdGroup(PairCluster cluster, PairServer founder)
    {
        (_network, Voters) = (cluster.Network, [founder]);
        Store = new(cluster.World, cluster.Network) { HasQuorum = () => HasQuorum };
    }

    public Etcd Store { get; }

    public List<PairServer> Voters { get; }

    public List<PairServer> Learners { get; } = [];

    public bool HasQuorum => Voters.All(IsConnected);

    public bool IsConnected(PairServer server) => server.Member is { IsRunning: true } member && member.Group == this
        && (server == Voters[0] || _network.Connects(server.EtcdHost, Voters[0].EtcdHost));
}

/// <summary>The etcd process of a server, and its data.</summary>
internal sealed class EtcdMember(PairCluster cluster, PairServer server) : IPairEtcd
{
    private const int RequestTimeout = 3_000;
    private const int LagMax = 900;

    private readonly World _world = cluster.World;
    private bool _isStarted;

    /// <summary>The cluster whose data is on the disk.</summary>
    public EtcdGroup? Group { get; set; }

    public bool IsRunning => _isStarted && server.IsRunning;

    /// <summary>Null unless this member serves linearizable requests.</summary>
    public EtcdGroup? Serving => IsRunning && Group is { HasQuorum: true } group && group.Voters.Contains(server) ? group : null;

    public EtcdGroup Create() => Group = new(cluster, server);

    /// <summary>One of two voters catches up from the other. The only voter continues with the keys of its image.</summary>
    public Action TakeImage()
    {
        (EtcdGroup? group, PatroniKeys? keys) = (Group, Group?.Voters is [var only] && only == server ? Group.Store.Keys : null);
        PairServer[] learners = [.. group?.Learners ?? []];
        return keys is null ? () => Group = group : () =>
        {
            Create().Learners.AddRange(learners);
            Apply(Group!.Store, new([], [.. keys.All.Select(key => (key.Key, key.Value.Value))]));
        };
    }

    /// <summary>systemd starts the unit at each boot.</summary>
    public void Boot() => _isStarted = Group is not null;

    /// <summary>Runs a request in the group that <paramref name="find"/> returns on arrival. It can arrive after its timeout.</summary>
    public Task<T> CallAsync<T>(Life client, long timeout, Func<EtcdGroup?> find, Func<EtcdGroup, T> request)
    {
        TaskCompletionSource<T> response = new();
        World.Event timer = _world.After(timeout, client, () => response.TrySetException(new IOException("etcd: no response in time")));
        EtcdGroup? addressed = find();
        _world.After(cluster.Network.Lag(2 * RequestTimeout), null, () =>
        {
            if (addressed is not null && find() == addressed)
            {
                T result = request(addressed);
                _world.After(cluster.Network.Lag(LagMax), client, () =>
                {
                    timer.Cancel();
                    response.TrySetResult(result);
                });
            }
        });
        return response.Task;
    }

    public async Task<EtcdReading?> ReadAsync(CancellationToken cancellation)
    {
        try
        {
            EtcdReading members = await CallAsync(group => new EtcdReading(
                [.. group.Voters.Select(voter => voter.Name)], [.. group.Learners.Select(learner => learner.Name)], group.Store.Keys));
            PatroniKeys keys = await CallAsync(group => group.Store.Keys);
            StoredKey strict =
                keys.All[PatroniKeys.ConfigKey] with { Value = """{"synchronous_mode":true,"synchronous_mode_strict":true}""" };
            bool isMisled = _world.Breaks(Mutation.StrictOffWithTwoVoters) && keys.Synchronous.Contains(server.Peer.Name);
            return members with { Keys = isMisled ? new(keys.All.SetItem(PatroniKeys.ConfigKey, strict)) : keys };
        }
        catch (IOException)
        {
            return null;
        }
    }

    public Task ChangeAsync(KeyChange change, CancellationToken cancellation) => CallAsync(group => Apply(group.Store, change));

    public Task AddLearnerAsync(CancellationToken cancellation) => CallAsync(group =>
    {
        group.Learners.AddRange(group.Voters.Count + group.Learners.Count == 1 ? [server.Peer] : []);
        return true;
    });

    public Task PromoteLearnerAsync(CancellationToken cancellation) => CallAsync(group =>
    {
        group.Voters.AddRange(group.IsConnected(server.Peer) && group.Learners.Remove(server.Peer) ? [server.Peer] : []);
        return true;
    });

    public async Task StartAsync(CancellationToken cancellation)
    {
        await WaitAsync();
        _isStarted = true;
        Bootstrap();
    }

    public async Task StopAsync(CancellationToken cancellation)
    {
        await WaitAsync();
        _isStarted &= _world.Breaks(Mutation.EtcdLeftRunning);
    }

    public async Task DeleteAsync(CancellationToken cancellation)
    {
        await WaitAsync();
        (_isStarted, Group) = (false, null);
        await WaitAsync();
    }

    public async Task FoundAsync(long term, KeyChange keys, CancellationToken cancellation)
    {
        if (!server.IsUncompared)
        {
            cluster.Judge.RequireAllCommits(server.Database, "continues alone");
        }

        await WaitAsync();
        _isStarted = true;
        EtcdGroup group = Create();
        group.Store.Put(PatroniKeys.ConfigKey, "{}");
        await WaitAsync();
        Apply(group.Store, keys);
        await WaitAsync();
    }

    public static bool Apply(Etcd store, KeyChange change)
    {
        bool applies = change.Unchanged.All(entry => store.Keys.RevisionOf(entry.Key) == entry.Revision);
        foreach ((string key, string value) in applies ? change.Values : [])
        {
            store.Put(key, value);
        }

        return applies;
    }

    /// <summary>Without data, the process keeps restarting until it can join the peer's cluster as the listed learner.</summary>
    private void Bootstrap()
    {
        if (_isStarted && Group is null)
        {
            Group = server.Peer.Member.Serving is { } group && group.Learners.Contains(server)
                && cluster.Network.Connects(server.EtcdHost, server.Peer.EtcdHost) ? group : null;
            _world.After(2_000, server.Database.Machine, Bootstrap);
        }
    }

    private Task<T> CallAsync<T>(Func<EtcdGroup, T> request) => CallAsync(server.Process, RequestTimeout, () => Serving, request);

    private Task WaitAsync() => _world.Delay(_world.Chance.Between(20, 300), server.Process);
}
