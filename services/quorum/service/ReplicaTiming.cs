using Quorate.Model.Configuration;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Failsafe;

namespace Quorate.Quorum.Service;

/// <summary>Holds this replica's <see cref="LeaseTimes"/>.</summary>
/// <param name="first">Until the database was read.</param>
/// <param name="followsConfiguration">False if <c>Quorate:TtlMilliseconds</c> fixes the lease time.</param>
internal sealed class ReplicaTiming(QuorumTiming first, bool followsConfiguration = false)
{
    private volatile LeaseTimes _times = LeaseTimes.Of(first);

    /// <summary>The times by which the replica works.</summary>
    public QuorumTiming Current => _times.Shortest;

    public QuorumTiming Configured => _times.Configured;

    public QuorumTiming Longest => _times.Longest;

    /// <summary>The lease time that running nodes are to change to.</summary>
    public TimeSpan? TtlToOrder(ClusterConfiguration configuration) =>
        followsConfiguration ? _times.TtlOf(configuration.Quorum.Token) : null;

    public void Follow(ClusterConfiguration configuration, IEnumerable<LeaseRow> rows, IEnumerable<KnownLease> known) =>
        _times = followsConfiguration ? _times.Next(configuration.Quorum.Token, rows, known) : _times;
}
