using System.Collections.Immutable;
using Quorate.Quorum.Core;
using Quorate.Quorum.Service;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Failover;
using Quorate.Tests.Simulation.Leasing;

namespace Quorate.Tests.Simulation.Sites;

/// <summary>Puts the <see cref="Store"/> on the database servers. It works only while a primary can commit, and has its rows.</summary>
internal sealed class ReplicatedStore
{
    private readonly SimulatedCluster _cluster;
    private readonly ImmutableArray<PostgresServer> _servers;
    private readonly Func<bool> _isLossAccepted;

    /// <summary>The data of each server that has missed a commit.</summary>
    private readonly Dictionary<PostgresServer, (IReadOnlyDictionary<string, object> Rows, IReadOnlyList<Envelope> Outbox)> _stale = [];
    private PostgresServer? _primary;
    private int _timeline;

    public ReplicatedStore(SimulatedCluster cluster, ImmutableArray<PostgresServer> servers, Func<bool> isLossAccepted)
    {
        (_cluster, _servers, _isLossAccepted) = (cluster, servers, isLossAccepted);
        cluster.Store.Committing += (_, _, _, _) => Replicate();
    }

    /// <summary>The server that clients have found, while it can commit.</summary>
    public PostgresServer? Primary => _primary?.Timeline == _timeline && _primary.CanCommit(_servers) ? _primary : null;

    /// <summary>A row on the disk of one server.</summary>
    public T? Read<T>(PostgresServer server, string key) where T : class =>
        _stale.TryGetValue(server, out var copy) ? (T?)copy.Rows.GetValueOrDefault(key) : _cluster.Store.Peek<T>(key);

    public ArbiterState StateOf(PostgresServer server) => Read<StateRow>(server, LeaseTable.StateKey)?.State ?? ArbiterState.New;

    public Action TakeImage(PostgresServer server)
    {
        var image = _stale.TryGetValue(server, out var copy) ? copy : _cluster.Store.Keep();
        return () => _stale[server] = image;
    }

    public bool IsCurrent(PostgresServer server) => !_stale.ContainsKey(server);

    /// <summary>Follows a promotion.</summary>
    public void Review()
    {
        switch (_servers.Where(server => server.CanCommit(_servers)).ToArray())
        {
            case [var one, var other, ..]:
                _cluster.World.Violate($"two databases: {one.Name} and {other.Name} both acknowledge commits");
                break;
            case [var primary]:
                Follow(primary);
                break;
        }

        _servers.Where(server => _primary is not null && server.StreamsFrom(_primary)).ToList().ForEach(server => _stale.Remove(server));
    }

    private void Follow(PostgresServer primary)
    {
        if (primary.Timeline == _timeline)
        {
            return;
        }

        (_primary, _timeline) = (primary, primary.Timeline);
        _cluster.Store.EndEverySession();
        if (_stale.Remove(primary, out var copy))
        {
            _cluster.World.Tell($"the database goes back to the copy of {primary.Name}");
            Replicate();
            _cluster.Store.Restore(copy);
            _cluster.Bus.Replace();
            if (!_isLossAccepted())
            {
                _cluster.World.Violate($"{primary.Name} continues without rows that were committed");
            }
        }
    }

    /// <summary>Called before the rows change.</summary>
    private void Replicate()
    {
        foreach (PostgresServer server in _servers)
        {
            if (_primary is null || server == _primary || server.StreamsFrom(_primary))
            {
                _stale.Remove(server);
            }
            else if (IsCurrent(server))
            {
                _stale[server] = _cluster.Store.Keep();
            }
        }
    }
}
