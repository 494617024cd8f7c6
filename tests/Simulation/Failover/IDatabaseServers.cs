using System.Collections.Immutable;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Failover;

/// <summary>What a <see cref="PatroniProcess"/> sees of its cluster.</summary>
internal interface IDatabaseServers
{
    World World { get; }

    ImmutableArray<PostgresServer> Servers { get; }

    /// <summary>The server that was promoted last.</summary>
    PostgresServer? Primary { get; }

    /// <summary>True when the Patroni of <paramref name="asked"/> responds to another member.</summary>
    bool RespondsTo(PostgresServer asked, PostgresServer asking);

    void Promote(PostgresServer server);

    /// <exception cref="IOException">No response came in time. The request may still take effect.</exception>
    Task<T> CallEtcdAsync<T>(Life patroni, long timeout, Func<Etcd, T> request);

    void WatchLeader(Life patroni, Action changed);
}
