using Quorate.Hosting.Timing;

namespace Quorate.Scheduler.Service;

/// <summary>Lets the periodic work of a scheduler omit rounds while there is no alarm and nothing changes (rule S13).</summary>
/// <remarks>A loop keeps its timer and asks before each round, so after a disturbance it is as prompt as if it had omitted none.</remarks>
internal sealed class Calm(Alarm alarm, TimeProvider time)
{
    /// <summary>The longest time for which rounds are omitted.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    /// <summary>How long every round runs after a disturbance.</summary>
    public static readonly TimeSpan Settling = TimeSpan.FromSeconds(20);

    private long _disturbedAt = time.GetTimestamp();

    public bool HasSettled => HadSettledAt(time.GetTimestamp());

    /// <summary>Notes a change of stored state or of the control plane, or a failure.</summary>
    public void Disturb() => Volatile.Write(ref _disturbedAt, time.GetTimestamp());

    /// <summary>True if a round may be omitted.</summary>
    /// <param name="idleAt">The timestamp at which the last round began; null if it failed or found work.</param>
    public bool HasLastedSince(long? idleAt) => idleAt is { } began && HadSettledAt(began) && time.GetElapsedTime(began) < Interval;

    private bool HadSettledAt(long timestamp) =>
        !alarm.IsRaised && time.GetElapsedTime(Volatile.Read(ref _disturbedAt), timestamp) >= Settling;
}
