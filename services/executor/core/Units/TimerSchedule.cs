using System.Collections.Immutable;

namespace Quorate.Executor.Core.Units;

/// <summary>The settings of a timer, and the changes with which systemd continues the schedule of an earlier owner.</summary>
/// <remarks>
/// systemd computes calendar events from the time of a stamp file if the timer is persistent. It counts all other times from events on its
/// own machine, so the first of those runs is replaced by the rest of the interval. Source: systemd.timer(5).
/// </remarks>
internal sealed record TimerSchedule
{
    /// <summary>systemd ignores a time that has already passed when a persistent timer starts.</summary>
    private static readonly TimeSpan DelayMin = TimeSpan.FromSeconds(1);

    /// <summary>The values of <c>OnCalendar=</c>.</summary>
    public ImmutableArray<string> Calendars { get; init; } = [];

    /// <summary>The shortest <c>OnUnitActiveSec=</c>.</summary>
    public TimeSpan? AfterStart { get; init; }

    /// <summary>The shortest <c>OnUnitInactiveSec=</c>.</summary>
    public TimeSpan? AfterEnd { get; init; }

    /// <summary>True with <c>OnBootSec=</c>, <c>OnStartupSec=</c> or <c>OnActiveSec=</c>.</summary>
    public bool HasInitialRun { get; init; }

    public bool IsPersistent { get; init; }

    /// <summary>The time after which calendar events are still due; null to leave the stamp file alone.</summary>
    public DateTimeOffset? Stamp(TimerHistory history) => Calendars.IsEmpty ? null : new[] { history.LastRun, history.FirstStart }.Max();

    /// <summary>The settings to add to the section <c>[Timer]</c>; empty if none are needed.</summary>
    public ImmutableArray<string> Overrides(TimerHistory history, DateTimeOffset now)
    {
        ImmutableArray<string> persistence = Stamp(history) is null || IsPersistent ? [] : ["Persistent=true"];
        DateTimeOffset? due = new[] { history.LastRun + AfterStart, history.LastEnd + AfterEnd }.Min();

        // A timer that has nothing but an initial run keeps it.
        bool dropsInitialRun = HasInitialRun && history.LastRun is not null && !Calendars.IsEmpty;
        return due is null && !dropsInitialRun ? persistence :
        [
            .. persistence,

            // An empty value removes all times of the timer.
            "OnCalendar=",
            .. Calendars.Select(calendar => $"OnCalendar={calendar}"),
            .. Setting("OnUnitActiveSec", AfterStart),
            .. Setting("OnUnitInactiveSec", AfterEnd),
            .. Setting("OnActiveSec", due - now < DelayMin ? DelayMin : due - now),
        ];
    }

    private static string[] Setting(string name, TimeSpan? span) => span is { } value ? [$"{name}={(long)value.TotalMilliseconds}ms"] : [];
}
