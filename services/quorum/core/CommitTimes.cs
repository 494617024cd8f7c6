using System.Collections.Immutable;

namespace Quorate.Quorum.Core;

/// <summary>The durations of a replica's last commits.</summary>
internal sealed record CommitTimes(ImmutableArray<TimeSpan> Recent, TimeSpan Limit)
{
    private const int Count = 4;

    public static CommitTimes None { get; } = new([TimeSpan.Zero], TimeSpan.MaxValue);

    /// <summary>Long only on a database that stays slow, not after a single stall or a failover.</summary>
    public TimeSpan Shortest => Recent.Min();

    public bool IsTooSlowForLeases => Shortest >= Limit;

    public CommitTimes With(TimeSpan duration, TimeSpan ttl) =>
        new([.. Recent.TakeLast(Count - 1), duration], ttl - QuorumTiming.MarginFor(ttl));
}
