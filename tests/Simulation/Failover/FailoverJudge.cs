using Quorate.Quorum.Core.Peers;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Failover;

/// <summary>Checks that the newest primary has every acknowledged commit, and that no release is needless (rule S16).</summary>
internal sealed class FailoverJudge(DatabaseCluster cluster)
{
    /// <summary>The longest time from an observation to the release that it causes: a report, a read and the transaction.</summary>
    private const int DelayMax = 4_000;

    private readonly World _world = cluster.World;
    private readonly HashSet<long> _acknowledged = [];
    private readonly Dictionary<(Host Replica, string Server), long> _silentAt = [];
    private long? _releasedAt;

    public long LastAcknowledgedAt { get; private set; }

    public void Acknowledge(long[] commits)
    {
        _acknowledged.UnionWith(commits);
        LastAcknowledgedAt = commits.Length > 0 ? _world.Now : LastAcknowledgedAt;
        if (commits.Length > 0 && cluster.Primary?.Log.BinarySearch(commits.Min()) < 0)
        {
            _world.Violate($"a former primary acknowledges commit {commits.Min()}, which {cluster.Primary.Name} lacks");
        }
    }

    public void CheckPrimary()
    {
        if (cluster.Primary is { } primary && _acknowledged.Except(primary.Log).Count() is > 0 and var lost)
        {
            _world.Violate($"{primary.Name} is promoted without {lost} acknowledged commits");
        }
    }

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
