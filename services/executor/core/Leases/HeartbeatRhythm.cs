namespace Quorate.Executor.Core.Leases;

/// <summary>When the next heartbeat is due, and which number it carries.</summary>
/// <remarks>Source: DESIGN 3, defaults (heartbeat every ttl/5).</remarks>
public static class HeartbeatRhythm
{
    /// <summary>A lease lasts this many heartbeats.</summary>
    public const int BeatsPerTtl = 5;

    /// <summary>How soon a node that is not admitted knocks again, at first.</summary>
    public static readonly TimeSpan FirstKnock = TimeSpan.FromMilliseconds(200);

    /// <summary>The slowest knocking of a node that is not admitted.</summary>
    public static readonly TimeSpan LastKnock = TimeSpan.FromSeconds(1);

    /// <summary>How often the bus is tested while HTTP renews the lease: a third of the silence after which a node reconnects.</summary>
    public static readonly TimeSpan BusCheckInterval = LeaseState.BusSilenceMin / 3;

    private static readonly TimeSpan EarlinessMax = TimeSpan.FromMilliseconds(8);

    /// <summary>
    /// True if a heartbeat is also sent over the bus, where it costs the broker a replicated write. That is skipped only while the
    /// previous heartbeat was granted over HTTP and a recent one was answered over the bus.
    /// </summary>
    /// <param name="lease">The current state.</param>
    /// <param name="sequence">Of the heartbeat to send.</param>
    public static bool UsesBus(LeaseState lease, long sequence) =>
        lease.NewestHttpGrant == 0 || lease.NewestBusAnswer == 0
        || lease.NewestHttpGrant != lease.Sent.Keys.LastOrDefault(sent => sent < sequence)
        || sequence - lease.NewestBusAnswer >= BusCheckInterval.TotalMilliseconds;

    /// <summary>The pause before the next heartbeat: ttl/5 once admitted; before that growing from 200 ms to 1 s, never slower than ttl/5.</summary>
    /// <param name="lease">What is known now.</param>
    /// <param name="beatsSent">How many heartbeats went out before the first grant, from 0.</param>
    public static TimeSpan Pause(LeaseState lease, int beatsSent)
    {
        TimeSpan beat = lease.Ttl / BeatsPerTtl;
        if (lease.IsAdmitted)
        {
            return beat;
        }

        TimeSpan knock = FirstKnock * Math.Clamp(beatsSent, 1, (int)(LastKnock / FirstKnock));
        return knock < beat ? knock : beat;
    }

    /// <summary>Shortens a pause so that nodes with the same time of day send together, and their renewals share a commit.</summary>
    /// <remarks>
    /// No pause grows, so a wrong clock cannot cost a lease. A timer that fires a little early causes no extra heartbeat.
    /// </remarks>
    internal static TimeSpan Align(TimeSpan pause, DateTimeOffset now) =>
        pause - TimeSpan.FromTicks(now.UtcTicks % pause.Ticks) is var rest && rest > EarlinessMax ? rest : pause;

    /// <summary>The next sequence: the boottime in milliseconds, so that it goes on growing when the executor is started anew, and always above the last.</summary>
    public static long NextSequence(long last, long now) => Math.Max(last + 1, now);
}
