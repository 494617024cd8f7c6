using Quorate.Contracts;

namespace Quorate.Scheduler.Core;

/// <summary>Delays the recovery of a service that repeatedly fails soon after it starts.</summary>
internal static class Flapping
{
    /// <summary>A service is flapping from this many consecutive short runs on.</summary>
    public const int Threshold = 5;

    /// <summary>A run of this length resets the count. It is several times the usual status interval of up to one minute.</summary>
    public static readonly TimeSpan StableRun = TimeSpan.FromMinutes(3);

    /// <summary>Counts a failure of the running service. Call it after the recovery policy was applied.</summary>
    public static void CountFailure(Draft draft)
    {
        int shortRuns = IsStable(draft) ? 0 : draft.Next.ShortRuns + (IsLimitedByPolicy(draft) ? 0 : 1);
        draft.Next = draft.Next with { ShortRuns = shortRuns };
    }

    /// <summary>The time to wait before the recovery starts the service; null to start it immediately.</summary>
    public static TimeSpan? Delay(Draft draft) =>
        draft.Next is { IsFlapping: true, Journey: { Intent: Intent.Recover, StartsFailed: 0 } } service && !IsLimitedByPolicy(draft)
            ? draft.Situation.Timeouts.BackOff(service.ShortRuns - Threshold + 1)
            : null;

    /// <summary>Explains the delay to an operator.</summary>
    public static string Reason(ServiceRecord service) =>
        $"flapping: failed {service.ShortRuns} times in a row within {StableRun.TotalMinutes:0} minutes of starting; "
        + $"next start after {service.RetryAt?.UtcDateTime:HH:mm:ss} UTC, or now with: quorate enable {service.Name}";

    /// <summary>True when the service has been running for at least <see cref="StableRun"/>.</summary>
    public static bool IsStable(Draft draft) =>
        draft.Next.State == ServiceState.Started && draft.Situation.Now - draft.Next.Since >= StableRun;

    /// <summary>Forgets the failures counted so far.</summary>
    public static void Reset(Draft draft)
    {
        if (draft.Next.ShortRuns > 0)
        {
            draft.Next = draft.Next with { ShortRuns = 0 };
        }
    }

    // Delaying restarts that count toward max_restarts could spread them beyond restart_expire_time, so that the limit is never reached.
    private static bool IsLimitedByPolicy(Draft draft) => !draft.Next.RestartTimes.IsEmpty && draft.Situation.Definition?.MaxRestarts > 0;
}
