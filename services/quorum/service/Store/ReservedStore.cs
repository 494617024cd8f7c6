using System.Collections.Concurrent;

namespace Quorate.Quorum.Service.Store;

/// <summary>Connections that nothing else uses, with the timeouts of the configured lease time (rule S3).</summary>
/// <remarks>The pool of an earlier lease time stays, because a statement may be running on it.</remarks>
internal sealed class ReservedStore(IQuorumStore store, int connectionsMax, ReplicaTiming timing)
{
    private readonly ConcurrentDictionary<TimeSpan, IQuorumStore> _pools = new();

    public IQuorumStore Current => _pools.GetOrAdd(timing.Configured.Ttl, ttl => store.Reserve(connectionsMax, ttl));
}
