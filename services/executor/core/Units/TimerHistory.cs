using System.Collections.Immutable;
using System.Globalization;
using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Units;

/// <summary>The runs of a timer's job on all nodes, as its resource's facts store them.</summary>
/// <remarks>A run counts from the start of the job. A trigger whose job is still queued at a move is therefore not lost.</remarks>
internal sealed record TimerHistory
{
    /// <summary>A stored time may be this far ahead of the local clock. A later one is from a wrong clock.</summary>
    public static readonly TimeSpan SkewMax = TimeSpan.FromSeconds(10);

    private const string FirstStartFact = "first-start";
    private const string LastRunFact = "last-run";
    private const string LastEndFact = "last-end";

    /// <summary>When the cluster first had the timer. No earlier run is due.</summary>
    public DateTimeOffset? FirstStart { get; private init; }

    public DateTimeOffset? LastRun { get; private init; }

    /// <summary>Null while the last run is in progress.</summary>
    public DateTimeOffset? LastEnd { get; private init; }

    /// <summary>The start of a run that was interrupted, until a later one has ended.</summary>
    public DateTimeOffset? Interrupted { get; private init; }

    public static TimerHistory Read(IReadOnlyDictionary<string, string>? facts, DateTimeOffset now)
    {
        return new()
        {
            FirstStart = Time(FirstStartFact), LastRun = Time(LastRunFact), LastEnd = Time(LastEndFact),
            Interrupted = Time(JobFacts.Interrupted),
        };

        DateTimeOffset? Time(string name) =>
            !DateTimeOffset.TryParseExact(facts?.GetValueOrDefault(name), "O", CultureInfo.InvariantCulture, default, out var time)
                ? null : time > now + SkewMax ? now : time;
    }

    public ImmutableSortedDictionary<string, string> ToFacts() => ImmutableSortedDictionary<string, string>.Empty
        .Add(FirstStartFact, Text(FirstStart)).Add(LastRunFact, Text(LastRun)).Add(LastEndFact, Text(LastEnd))
        .Add(JobFacts.Interrupted, Text(Interrupted));

    /// <summary>After the state of the job on this node was read. A run that another node has begun cannot be in progress.</summary>
    public TimerHistory After(TimerJob job, DateTimeOffset now)
    {
        TimerHistory next = this with { FirstStart = FirstStart ?? now };
        if (job.StartedAt is not { } start || start < LastRun || start > now + SkewMax)
        {
            return next.Interrupt(now);
        }

        next = start == LastRun ? next : next with { LastRun = start, LastEnd = null };
        return job.IsRunning || next.LastEnd is not null ? next : next with { LastEnd = job.EndedAt ?? now, Interrupted = null };
    }

    /// <summary>At a stop or start of the timer, a run whose end was not seen counts as interrupted.</summary>
    public TimerHistory Interrupt(DateTimeOffset now) =>
        this is { LastRun: not null, LastEnd: null } ? this with { LastEnd = now, Interrupted = LastRun } : this;

    private static string Text(DateTimeOffset? time) => time?.ToString("O", CultureInfo.InvariantCulture) ?? "";
}
