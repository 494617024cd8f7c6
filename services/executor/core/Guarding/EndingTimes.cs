using Quorate.Executor.Core.Agents;

namespace Quorate.Executor.Core.Guarding;

/// <summary>How the time to end an incarnation is spent; milliseconds on CLOCK_BOOTTIME.</summary>
/// <param name="StopsEnd">Until then stop actions may run; then what is left of a service is killed and its monitors are asked.</param>
/// <param name="Deadline">Until then all is proven stopped, or the node is destroyed (rule S7).</param>
public readonly record struct EndingTimes(long StopsEnd, long Deadline)
{
    private const long StopsPercent = 60;
    private const long Percent = 100;

    /// <summary>
    /// Until then the guard waits for a guest, unit or daemon to shut down: half of the time for stop actions. The other half is for
    /// force-stopping it and for the resources it depends on.
    /// </summary>
    public long GraceEnds => StopsEnd - ((Deadline - StopsEnd) * StopsPercent / (Percent - StopsPercent) / 2);

    /// <summary>
    /// The first round. An incarnation that ends while its lease still holds has the rest of the lease too, and one that comes late, for a guard that
    /// died, its share of what is left.
    /// </summary>
    public static EndingTimes First(long now, long leaseDeadline, long stopDeadline)
    {
        long expiry = leaseDeadline != 0 ? leaseDeadline : now;
        EndingTimes times = new(expiry + (stopDeadline * StopsPercent / Percent), expiry + stopDeadline);
        return times.StopsEnd > now ? times : times.Again(now);
    }

    /// <summary>A round for which no deadline counts: every action of every service may take its own timeout.</summary>
    public static EndingTimes Unhurried(long now, IReadOnlyCollection<JournalEntry> entries, long stopDeadline)
    {
        long stops = entries.Select(entry => entry.Stop.Sum(StopRules.WindowMilliseconds)).DefaultIfEmpty().Max();
        long monitors = entries.Select(entry => entry.Monitor.Sum(StopRules.WindowMilliseconds)).Append(stopDeadline).Max();

        // GraceEnds precedes StopsEnd by less than the time for the monitors.
        return new(now + stops + monitors, now + stops + monitors + monitors);
    }

    /// <summary>Another round within the same deadline: the same share of what is left.</summary>
    public EndingTimes Again(long now) => this with { StopsEnd = now + (Math.Max(0, Deadline - now) * StopsPercent / Percent) };
}
