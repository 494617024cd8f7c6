using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Core.Redundancy;

/// <summary>The details of a stored event of kind <see cref="Kind"/>.</summary>
/// <param name="Problem">The problem as it was when it began.</param>
/// <param name="HasEnded">False for its beginning.</param>
public sealed record ProblemEvent(ProblemView Problem, bool HasEnded)
{
    public const string Kind = "problem";

    /// <summary>The event's text; null for the end of a node's loss, which the membership reports once the bus is back.</summary>
    public string? Describe() =>
        !HasEnded ? Problems.Describe(Problem) : Problem.Kind == Problems.Node ? null : $"Resolved: {Problem.Text}.";
}
