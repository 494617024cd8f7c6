using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Redundancy;

namespace Quorate.Scheduler.Service.Alerts;

/// <summary>A part of the event log that has its own cursor for each target.</summary>
/// <remarks>
/// A scheduler of release 0.2.0 moves the main cursor past events of a kind that it does not know. With a cursor of their own, the
/// alerts about problems are not lost during an upgrade.
/// </remarks>
internal sealed record AlertFeed(string Cursor, bool IsOfProblems)
{
    /// <summary>The feeds of a target. A colon cannot be part of a target's name.</summary>
    public static AlertFeed[] Of(string target) => [new(target, false), new($"{target}:problems", true)];

    public bool Contains(EventView source) => (source.Kind == ProblemEvent.Kind) == IsOfProblems;
}
