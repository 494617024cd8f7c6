using Quorate.Contracts.V1;

namespace Quorate.Quorum.Core.Fencing;

/// <summary>Measures for how long new heartbeats of a node have kept arriving. A backlog that arrives at once adds little.</summary>
/// <param name="Sequence">The highest so far. It counts the milliseconds since the node's boot.</param>
/// <param name="At">The monotonic time at which that one was first seen.</param>
/// <param name="Length">Each heartbeat adds the shorter of the times that the two clocks show since the one before.</param>
internal sealed record HeartbeatRun(long Sequence, TimeSpan At, TimeSpan Length)
{
    /// <summary>No single late heartbeat may reach <see cref="OffReport.DeafTime"/>.</summary>
    private const double StepMillisecondsMax = 3_000;

    public static HeartbeatRun Next(HeartbeatRun? run, NodeHeartbeat heartbeat, TimeSpan now) =>
        run is null ? new(heartbeat.Sequence, now, TimeSpan.Zero)
        : heartbeat.Sequence <= run.Sequence ? run
        : new(heartbeat.Sequence, now, run.Length + TimeSpan.FromMilliseconds(
            Math.Min(StepMillisecondsMax, Math.Min(heartbeat.Sequence - run.Sequence, (now - run.At).TotalMilliseconds))));
}
