using Quorate.Quorum.Core.Peers;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Failover;

/// <summary>Checks that no release is needless (rule S16).</summary>
internal sealed class FailoverJudge(DatabaseCluster cluster)
{
    /// <summary>The longest time from an observation to the release that it causes: a report, a read and the transaction.</summary>
    private const int DelayMax = 4_000;

    private readonly World _world = cluster.World;
    private readonly Dictionary<(Host Replica, string Server), long> _silentAt = [];
    private long? _releasedAt;

    public void NoteSilence(Host replica, PostgresServer server, long milliseconds)
    {
        if (milliseconds >= 2 * DatabaseCluster.Timing.HeartbeatInterval.TotalMilliseconds)
        {
            _silentAt[(replica, server.Name)] = _world.Now;
        }
    }

    public void CheckRelease()
    {
        PatroniKeys keys = cluster.Etcd.Keys;
        int witnesses = _silentAt.Count(pair => pair.Key.Server == keys.Leader && _world.Now - pair.Value <= DelayMax);
        if (keys.Leader is not null && witnesses < 2)
        {
            _world.Violate($"the key of {keys.Leader} is released, although it was silent to {witnesses} replicas");
        }

        if (keys.Synchronous.Length < cluster.Servers.Length - 1)
        {
            _world.Violate($"the leader key is released, although only [{string.Join(',', keys.Synchronous)}] is synchronous");
        }

        if (_world.Now - _releasedAt < LeaderRelease.Interval.TotalMilliseconds)
        {
            _world.Violate($"the leader key is released again after {_world.Now - _releasedAt} ms");
        }

        _releasedAt = _world.Now;
    }
}
