using System.Collections.Immutable;

namespace Quorate.Tests.Simulation;

/// <summary>Many schedules, on every core; each one alone on its thread.</summary>
/// <param name="mutation">The rule to break.</param>
/// <param name="hasSlowEvaluators">True where evaluators take their time between planning and applying.</param>
/// <param name="awaited">What the transcripts have to contain, all of them together.</param>
internal sealed class Campaign(Mutation mutation, bool hasSlowEvaluators, params IReadOnlyList<string> awaited)
{
    private readonly Lock _gate = new();
    private readonly List<Outcome> _failed = [];
    private ImmutableArray<string> _missing = [.. awaited];
    private ulong _next;
    private ulong _end;
    private bool _isStopped;

    /// <summary>The schedules of a broken rule, as slow as it takes to notice that.</summary>
    public Campaign(Mutation mutation)
        : this(mutation, mutation.HasSlowEvaluators())
    {
    }

    /// <summary>The schedules with a violation, by seed.</summary>
    public IReadOnlyList<Outcome> Failed => [.. _failed.OrderBy(outcome => outcome.Seed)];

    /// <summary>What was awaited and is in no transcript.</summary>
    public IReadOnlyList<string> Missing => _missing;

    /// <summary>The campaign ends after so many schedules with a violation.</summary>
    public int FailuresMax { get; init; } = 5;

    /// <summary>Other seeds are skipped.</summary>
    public Func<ulong, bool> Selects { get; init; } = static _ => true;

    public int Played { get; private set; }

    public long Events { get; private set; }

    public int EventsLeast { get; private set; } = int.MaxValue;

    /// <summary>Plays them all, or until enough have failed.</summary>
    /// <param name="from">The first seed.</param>
    /// <param name="seeds">How many.</param>
    /// <param name="stopsAtFirst">True where one failure is enough.</param>
    public void Run(ulong from, int seeds, bool stopsAtFirst)
    {
        (_next, _end) = (from, from + (ulong)seeds);
        // Threads of its own, without anybody's synchronization context: a schedule goes on where it is, never somewhere else.
        Thread[] threads = [.. Enumerable.Range(0, Math.Max(1, Environment.ProcessorCount)).Select(_ => new Thread(() => Work(stopsAtFirst)))];
        Array.ForEach(threads, thread => thread.Start());
        Array.ForEach(threads, thread => thread.Join());
    }

    /// <summary>
    /// Plays the schedule that noticed a broken rule once more with all rules whole, and as slow: what it violates then is no work of the mutation.
    /// </summary>
    /// <returns>The schedule with its violations; null when it is clean, as it must be.</returns>
    public static Outcome? Control(ulong seed, Mutation broken)
    {
        Campaign control = new(Mutation.None, broken.HasSlowEvaluators());
        control.Run(seed, seeds: 1, stopsAtFirst: true);
        return control.Failed.SingleOrDefault();
    }

    private void Work(bool stopsAtFirst)
    {
        while (Take() is { } seed)
        {
            if (!Selects(seed))
            {
                continue;
            }

            // Told only as long as something is awaited: it takes time, and changes nothing.
            List<string>? transcript = _missing.IsEmpty ? null : [];
            Outcome outcome = Schedule.Play(seed, mutation, hasSlowEvaluators, transcript);
            lock (_gate)
            {
                _missing = _missing.RemoveAll(phrase => transcript?.Exists(line => line.Contains(phrase, StringComparison.Ordinal)) == true);
                Played++;
                Events += outcome.Events;
                EventsLeast = Math.Min(EventsLeast, outcome.Events);
                if (outcome.Violations.Count > 0)
                {
                    _failed.Add(outcome);
                    _isStopped = stopsAtFirst || _failed.Count >= FailuresMax;
                }
            }
        }
    }

    private ulong? Take()
    {
        lock (_gate)
        {
            return _isStopped || _next >= _end ? null : _next++;
        }
    }
}
