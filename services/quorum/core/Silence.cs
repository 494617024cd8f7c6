using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;

namespace Quorate.Quorum.Core;

/// <summary>Which nodes have fallen silent.</summary>
public static class Silence
{
    /// <summary>How much later than the others a machine's network may return, as the ports of a switch do.</summary>
    private static readonly TimeSpan ReturnGrace = TimeSpan.FromSeconds(15);

    /// <summary>
    /// The live rows whose sequence stood still for the row's own ttl and margin (rules S2, S4), as they become: lost. Each is stored
    /// only if its sequence still stands where it was seen.
    /// </summary>
    public static ImmutableArray<LeaseRow> FindLost(Watch watch, Reading reading, DateTimeOffset now) =>
        [.. reading.Rows
            .Where(row => row.State == LeaseState.Live && watch.HeldFor(Fact.Silent(row)) >= WaitFor(row, watch))
            .OrderBy(row => row.Node)
            .Select(row => row.Become(LeaseState.Lost, now, $"no heartbeat for {WaitFor(row, watch).TotalMilliseconds:0} ms"))];

    /// <summary>When the next of the live rows will be lost, should its sequence go on standing still; null when none is live.</summary>
    public static TimeSpan? NextAt(Watch watch, Reading reading) =>
        reading.Rows.Where(row => row.State == LeaseState.Live).Min(row => watch.HeldAt(Fact.Silent(row), WaitFor(row, watch)));

    internal static TimeSpan WaitFor(LeaseRow row) => row.Ttl + QuorumTiming.MarginFor(row.Ttl);

    private static TimeSpan WaitFor(LeaseRow row, Watch watch) =>
        WaitFor(row) + (watch.Doubted.Contains(Fact.Silent(row)) ? SilentMajority.Grace : TimeSpan.Zero);

    /// <summary>After an outage of the whole network, a node that rides through is not silent before this instant.</summary>
    internal static TimeSpan? ExcusedUntil(NodeName node, Reading reading, ClusterConfiguration configuration) =>
        configuration.Fencing.RideThrough > TimeSpan.Zero && reading.IsolatedUntil + ReturnGrace is { } end
        && reading.Rows.Any(row => row.Node == node && row.OnLeaseLoss == OnLeaseLoss.Keep) ? end : null;
}
