using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Status;

/// <summary>Counts the consecutive failures of one request check.</summary>
/// <param name="Max">So many fail the service.</param>
/// <param name="CountsFrom">The end of the start period, in milliseconds of CLOCK_BOOTTIME.</param>
/// <param name="Count">So far.</param>
internal sealed record RequestFailures(int Max, long CountsFrom, int Count = 0)
{
    public static RequestFailures AtStart(RequestCheck check, long now) =>
        new(check.Failures, now + (long)check.StartPeriod.TotalMilliseconds);

    /// <summary>The first success ends the start period.</summary>
    public RequestFailures After(bool hasPassed, long beganAt) =>
        hasPassed ? new(Max, 0) : beganAt < CountsFrom ? this : this with { Count = Math.Min(Count + 1, Max) };
}
