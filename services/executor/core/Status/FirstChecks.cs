using System.Collections.Immutable;
using Quorate.Contracts;

namespace Quorate.Executor.Core.Status;

/// <summary>The resources that have not passed a check since their start. Instants are milliseconds of CLOCK_BOOTTIME.</summary>
/// <remarks>A check counts only if it begins some time after the start, because a broken daemon often lives for a moment.</remarks>
internal sealed record FirstChecks
{
    private const long WaitMin = 3_000;
    private const long WaitMax = 10_000;

    public static FirstChecks None { get; } = new();

    /// <summary>A <see cref="CheckResult"/>.</summary>
    public string Result => Open.IsEmpty ? CheckResult.Passed : HasFailed ? CheckResult.Failed : CheckResult.Pending;

    public long? NextDue => Open.Values.Min(entry => (long?)entry.DueAt);

    private ImmutableSortedDictionary<int, Entry> Open { get; init; } = ImmutableSortedDictionary<int, Entry>.Empty;

    private bool HasFailed { get; init; }

    /// <summary>After the start of the resources that have these checks.</summary>
    public FirstChecks Begin(IEnumerable<StatusCheck> checks, long now) => this with
    {
        HasFailed = Result == CheckResult.Failed,
        Open = Open.SetItems(checks.OrderBy(check => check.Depth).DistinctBy(check => check.Step)
            .Select(check => KeyValuePair.Create(check.Step, new Entry(check, now + WaitOf(check), now + WaitOf(check))))),
    };

    /// <summary>After a failure that needs a recovery. Only that same check can withdraw it.</summary>
    public FirstChecks Fail(StatusCheck check, long now) => Begin([check], now) with { HasFailed = true };

    /// <summary>The checks to run ahead of their schedule.</summary>
    public IEnumerable<StatusCheck> Due(long now) => Open.Values.Where(entry => entry.DueAt <= now).Select(entry => entry.Check);

    public FirstChecks Pass(StatusCheck check, long beganAt) =>
        Open.GetValueOrDefault(check.Step) is { } entry && beganAt >= entry.CountsFrom && check.Depth >= entry.Check.Depth
            ? this with { Open = Open.Remove(check.Step) } : this;

    public FirstChecks Postpone(StatusCheck check, long now) => Open.GetValueOrDefault(check.Step) is { } entry
        ? this with { Open = Open.SetItem(check.Step, entry with { DueAt = now + WaitOf(check) }) } : this;

    public FirstChecks Without(Func<int, bool> isLeftStopped) => this with { Open = Open.RemoveRange(Open.Keys.Where(isLeftStopped)) };

    private static long WaitOf(StatusCheck check) => Math.Clamp((long)check.Interval.TotalMilliseconds, WaitMin, WaitMax);

    private sealed record Entry(StatusCheck Check, long CountsFrom, long DueAt);
}
