using Quorate.Contracts;
using Quorate.Contracts.Views;
using static Quorate.Scheduler.Core.Availability.AvailabilityMark;

namespace Quorate.Scheduler.Core.Availability;

/// <summary>Adds up the marks of a service over a period.</summary>
/// <param name="from">The start of the period.</param>
/// <param name="now">Its end.</param>
/// <param name="gaps">The times in which no quorum replica confirmed the state, oldest first. They do not overlap.</param>
internal sealed class AvailabilityReport(DateTimeOffset from, DateTimeOffset now, (DateTimeOffset Start, DateTimeOffset End)[] gaps)
{
    public const string GapCause = "no quorum replica confirmed the state of the cluster";

    private const int OutagesMax = 1_000;

    /// <param name="service">Its name.</param>
    /// <param name="marks">In the order of writing, from the last one before the period.</param>
    /// <param name="listsOutages">False for the sums alone.</param>
    public AvailabilityView Of(ServiceName service, IEnumerable<AvailabilityMark> marks, bool listsOutages)
    {
        List<AvailabilityMark> changes = Changes(marks);
        List<OutageView> outages = [];
        Dictionary<string, double> seconds = new() { [Works] = 0, [Planned] = 0, [Unplanned] = 0, [Unknown] = 0, [New] = 0 };
        (int interruptions, int gap) = (0, 0);
        for (int index = 0; index < changes.Count; index++)
        {
            AvailabilityMark mark = changes[index];
            bool isLast = index + 1 == changes.Count;
            (DateTimeOffset start, DateTimeOffset end) = (Later(mark.At, from), isLast ? Later(now, mark.At) : changes[index + 1].At);
            if (end < from || !seconds.ContainsKey(mark.Kind))
            {
                continue;
            }

            seconds[mark.Kind] += (end - start).TotalSeconds;
            interruptions += mark.Kind is Planned or Unplanned ? 1 : 0;
            List(mark.Kind, mark.At, isLast ? null : end, mark.Cause);
            for (; gap < gaps.Length && gaps[gap].Start < end; gap++)
            {
                (DateTimeOffset first, DateTimeOffset last) = (Later(gaps[gap].Start, start), gaps[gap].End < end ? gaps[gap].End : end);
                if (mark.Kind == Works && first < last)
                {
                    seconds[Works] -= (last - first).TotalSeconds;
                    seconds[Unknown] += (last - first).TotalSeconds;
                    List(Unknown, first, last, GapCause);
                }

                if (gaps[gap].End > end)
                {
                    break;
                }
            }
        }

        double known = seconds[Works] + seconds[Planned] + seconds[Unplanned];
        return new()
        {
            Service = service, To = now, Share = known > 0 ? seconds[Works] / known : null,
            From = changes[0].Kind == New ? Later(from, changes.Count > 1 ? changes[1].At : now) : from,
            PlannedSeconds = Math.Round(seconds[Planned], 3), UnplannedSeconds = Math.Round(seconds[Unplanned], 3),
            UnknownSeconds = Math.Round(seconds[Unknown], 3), Interruptions = interruptions,
            Outages = listsOutages ? [.. outages.TakeLast(OutagesMax)] : null,
        };

        void List(string kind, DateTimeOffset start, DateTimeOffset? end, string cause)
        {
            if (listsOutages && kind is not (Works or New))
            {
                outages.Add(new() { Kind = kind, StartedAt = start, EndedAt = end, Cause = cause });
            }
        }
    }

    private static DateTimeOffset Later(DateTimeOffset one, DateTimeOffset other) => one > other ? one : other;

    /// <summary>Without repetitions, in the order of time. Nothing is known before the first mark, unless the service was new.</summary>
    private List<AvailabilityMark> Changes(IEnumerable<AvailabilityMark> marks)
    {
        List<AvailabilityMark> changes = [];
        foreach (AvailabilityMark mark in marks)
        {
            if (changes is [.., var last] && last.Kind == mark.Kind)
            {
                continue;
            }

            changes.Add(changes is [.., var previous] && previous.At > mark.At ? mark with { At = previous.At } : mark);
        }

        if (changes is [] || (changes[0].Kind != New && changes[0].At > from))
        {
            changes.Insert(0, new(Unknown, from, "nothing is recorded for this time"));
        }

        return changes;
    }
}
