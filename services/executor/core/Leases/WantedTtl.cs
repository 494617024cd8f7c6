using System.Collections.Immutable;

namespace Quorate.Executor.Core.Leases;

/// <summary>The lease time that a node was ordered to change to (rule S4).</summary>
/// <remarks>
/// Each heartbeat replaces the stored lease time, so it must cover every lease that the node has or may still accept. A response therefore
/// counts for no longer than any time that was wanted since its heartbeat was sent.
/// </remarks>
/// <param name="Milliseconds">The newest order.</param>
/// <param name="EarlierMax">The longest lease for each heartbeat that was sent before that order.</param>
internal sealed record WantedTtl(long Milliseconds, ImmutableDictionary<long, long> EarlierMax)
{
    public static WantedTtl After(WantedTtl? before, long milliseconds, IEnumerable<long> sent) => new(
        milliseconds, sent.ToImmutableDictionary(each => each, each => Math.Min(milliseconds, before?.MaxFor(each) ?? milliseconds)));

    public long MaxFor(long sequence) => EarlierMax.GetValueOrDefault(sequence, Milliseconds);

    /// <summary>What a heartbeat asks for. While a longer lease is running out, that is its rest.</summary>
    public long Request(long deadline, long sentAt) => Math.Max(Milliseconds, deadline - sentAt);
}
