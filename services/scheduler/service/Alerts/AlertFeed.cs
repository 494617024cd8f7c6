using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Findings;
using Quorate.Scheduler.Core.Redundancy;

namespace Quorate.Scheduler.Service.Alerts;

/// <summary>A part of the event log that has its own cursor for each target.</summary>
/// <remarks>The cursors are stored and shared with schedulers of 0.5.0. Merging them would repeat or lose alerts.</remarks>
internal sealed record AlertFeed(string Cursor, string? Kind)
{
    /// <summary>The feeds of a target. A colon cannot be part of a target's name.</summary>
    public static AlertFeed[] Of(string target) =>
        [new(target, null), new($"{target}:problems", ProblemEvent.Kind), new($"{target}:findings", FindingEvent.Kind)];

    public bool Contains(EventView source) => Kind == (source.Kind is ProblemEvent.Kind or FindingEvent.Kind ? source.Kind : null);
}
