using Quorate.Quorum.Core.Peers;
using Quorate.Quorum.Core.Witnesses;
using Quorate.Quorum.Service.Peers;
using Quorate.Quorum.Service.Witnesses;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Leasing;

namespace Quorate.Tests.Simulation.Failover;

/// <summary>Runs the part of a quorum replica that releases the leader key, on simulated probes and a simulated etcd.</summary>
internal sealed class ReleasingReplica : IPatroniStore
{
    private const int ProbeInterval = 500;
    private const int LateMax = 1_000;

    private readonly DatabaseCluster _cluster;
    private readonly World _world;
    private readonly SilenceWitness _witness;
    private readonly WitnessVoter _voter;
    private PostgresServer? _primary;
    private int _timeline;
    private long _respondedAt;
    private bool _isOverdue;

    public ReleasingReplica(DatabaseCluster cluster, Host host, PostgresServer machine)
    {
        (_cluster, _world) = (cluster, cluster.World);
        Life = _world.NewProcess($"quorum {host}", host, machine.Machine);
        SimulatedTime time = new(_world, Life, () => SimulatedCluster.Epoch);
        _witness = new(new(DatabaseCluster.Timing), new() { Replica = $"{Life}", Node = machine.Name }, Silence, _world.Now, time);
        _voter = new("witness", $"{_world.Now}", new(), time);
        if (!cluster.Servers.Contains(machine))
        {
            return;
        }

        PeerNetwork peers = new(
            _world, cluster.Network, Life, cluster.Replicas.Length,
            peer => cluster.Replicas[peer] is { } other ? (other.Life, other._witness) : null)
        {
            Witness = cluster.Servers.Length == cluster.Replicas.Length ? null
                : () => cluster.Replicas[^1] is { } other ? (other.Life, other.Respond) : null,
        };
        LeaderReleaser releaser = new(
            _world.Breaks(Mutation.NeverReleases) ? null : this, new(DatabaseCluster.Timing),
            new ReplicaLog<LeaderReleaser>(_world, Life));
        WitnessLink link = new(new(), new(DatabaseCluster.Timing));
        PeerPoller poller = new(peers, _witness, releaser, link, new(DatabaseCluster.Timing), new(time), time);
        _world.Begin(Life, () => poller.RunAsync(default));
        _world.After(_world.Chance.Between(1, ProbeInterval), Life, Probe);
    }

    public Life Life { get; }

    public int Servers => _cluster.Servers.Length;

    public async Task<PatroniKeys> ReadAsync(TimeSpan timeout, CancellationToken cancellation)
    {
        PatroniKeys keys = await _cluster.Etcd.CallAsync(Life, (long)timeout.TotalMilliseconds, () => _cluster.Etcd.Keys);
        return _world.Breaks(Mutation.ReleaseRepeated) ? new(keys.All.Remove(PatroniKeys.ReleasedKey))
            : _world.Breaks(Mutation.ReleaseOfAnotherLeader)
                ? Forge(keys, PatroniKeys.MemberPrefix + keys.Leader, $$"""{"conn_url":"postgres://{{_primary?.Address}}/db"}""")
            : _world.Breaks(Mutation.ReleaseWithoutStandby) && keys.SyncLeader is { } leader
                ? Forge(keys, PatroniKeys.SyncKey, PatroniProcess.SyncValue(leader, _cluster.Names.Except([leader])))
            : keys;
    }

    public Task<bool> ApplyAsync(LeaderRelease release, TimeSpan timeout, CancellationToken cancellation) =>
        _cluster.Etcd.CallAsync(Life, (long)timeout.TotalMilliseconds, () =>
        {
            Etcd etcd = _cluster.Etcd;
            bool IsCompared(string key) => key == PatroniKeys.ReleasedKey
                ? !_world.Breaks(Mutation.ReleaseRepeated)
                : !_world.Breaks(Mutation.ReleaseUncompared);
            if (release.Unchanged.Any(pair => IsCompared(pair.Key) && etcd.Keys.RevisionOf(pair.Key) != pair.Value))
            {
                return false;
            }

            _cluster.Judge.CheckRelease();
            etcd.Delete(PatroniKeys.LeaderKey);
            if (!_world.Breaks(Mutation.ReleaseKeepsSync))
            {
                bool wasForged = _world.Breaks(Mutation.ReleaseWithoutStandby);
                etcd.Put(PatroniKeys.SyncKey, wasForged ? etcd.Keys.All[PatroniKeys.SyncKey].Value : release.Sync);
            }

            etcd.Renew(PatroniKeys.ReleasedKey, (long)LeaderRelease.Interval.TotalMilliseconds);
            etcd.Put(PatroniKeys.ReleasedKey, "{}", PatroniKeys.ReleasedKey);
            return true;
        });

    private static PatroniKeys Forge(PatroniKeys keys, string key, string value) =>
        new(keys.All.SetItem(key, new StoredKey(value, keys.RevisionOf(key))));

    private PeerReport Respond(Briefing briefing)
    {
        PeerReport report = _voter.Respond(briefing);
        if (report.Primary is { } silent)
        {
            _cluster.Judge.NoteSilence(Life.Host, _cluster.Servers.Single(server => server.Address == silent.Address), silent.Milliseconds);
        }

        return report;
    }

    private PrimarySilence? Silence()
    {
        if (!_isOverdue || _primary is null)
        {
            return null;
        }

        _cluster.Judge.NoteSilence(Life.Host, _primary, _world.Now - _respondedAt);
        return new(_primary.Address, _world.Now - _respondedAt + (_world.Breaks(Mutation.ReleaseTooSoon) ? LateMax : 0));
    }

    private void Probe()
    {
        bool Responds(PostgresServer server) => server.IsRunning && _cluster.Network.Connects(Life.Host, server.Host);
        if (_cluster.Servers.Where(Responds).MaxBy(server => server.Timeline) is { } newest && newest.Timeline > _timeline)
        {
            (_primary, _timeline) = (newest, newest.Timeline);
        }

        _isOverdue = _primary is not null && !(Responds(_primary) && _primary.IsPrimary);
        _respondedAt = _isOverdue ? _respondedAt : _world.Now;
        _world.After(ProbeInterval, Life, Probe);
    }
}
