using System.Collections.Immutable;
using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Core.Redundancy;

/// <summary>Decides, once per round, which problems have begun and which have ended.</summary>
/// <remarks>
/// A change must last for <see cref="DelayRounds"/> rounds. A short restart then raises no alert, and a scheduler whose view is a round
/// behind does not undo the decision of another.
/// </remarks>
public sealed class ProblemChanges
{
    public const int DelayRounds = 4;

    /// <summary>The number of consecutive rounds in which each change was seen.</summary>
    private readonly ImmutableDictionary<(string Key, bool Begins), int> _rounds;

    private ProblemChanges(ImmutableDictionary<(string, bool), int> rounds, IEnumerable<ProblemView> begun, IEnumerable<ProblemView> ended)
    {
        _rounds = rounds;
        Begun = [.. begun.Where(problem => rounds[(Problems.KeyOf(problem), true)] >= DelayRounds)];
        Ended = [.. ended.Where(problem => rounds[(Problems.KeyOf(problem), false)] >= DelayRounds)];
    }

    public static ProblemChanges None { get; } = new(ImmutableDictionary<(string, bool), int>.Empty, [], []);

    public ImmutableArray<ProblemView> Begun { get; }

    public ImmutableArray<ProblemView> Ended { get; }

    /// <param name="current">The problems of this round.</param>
    /// <param name="alerted">The problems whose beginning is stored and whose end is not.</param>
    public ProblemChanges After(IReadOnlyList<ProblemView> current, IReadOnlyList<ProblemView> alerted)
    {
        ProblemView[] beginning =
        [
            .. current.Where(problem => problem.Severity != Problems.Note).GroupBy(Problems.KeyOf)
                .Select(same => same.First() with { Text = string.Join("; ", same.Select(problem => problem.Text)) })
                .ExceptBy(alerted.Select(Problems.KeyOf), Problems.KeyOf),
        ];
        // A server that is not checked has not shown that its other problems are over.
        ProblemView[] ending =
        [
            .. alerted.ExceptBy(current.Select(Problems.KeyOf), Problems.KeyOf).Where(problem => problem.Kind is Problems.Silent
                || !current.Any(other => other.Server == problem.Server && other.Kind is Problems.Silent or Problems.Repair)),
        ];
        return new(
            beginning.Select(problem => (Problems.KeyOf(problem), true)).Concat(ending.Select(problem => (Problems.KeyOf(problem), false)))
                .ToImmutableDictionary(change => change, change => Math.Min(_rounds.GetValueOrDefault(change) + 1, DelayRounds)),
            beginning, ending);
    }
}
