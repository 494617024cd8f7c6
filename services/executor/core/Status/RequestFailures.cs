using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Status;

/// <summary>The results of one request check since the start of its daemon.</summary>
/// <param name="Settings">Of the check.</param>
/// <param name="StartedAt">In milliseconds of CLOCK_BOOTTIME, as all instants here.</param>
internal sealed record RequestFailures(RequestCheck Settings, long StartedAt)
{
    private bool HasPassed { get; init; }

    private bool HasResponded { get; init; }

    /// <summary>The consecutive failures that count.</summary>
    private int Count { get; init; }

    /// <summary>The consecutive ones among them without a response, after an earlier response.</summary>
    private int Silences { get; init; }

    /// <summary>False while the daemon may still be starting.</summary>
    public bool Counts(long beganAt) => HasPassed || beganAt - StartedAt >= Settings.StartLimit.TotalMilliseconds;

    public RequestFailures Pass() => new(Settings, StartedAt) { HasPassed = true, HasResponded = true };

    /// <summary>Records a failure.</summary>
    /// <param name="beganAt">When the request was made.</param>
    /// <param name="hasResponse">False for a timeout or a failed connection.</param>
    /// <param name="isProven">True if the check has passed on some node since its last edit.</param>
    public (RequestVerdict Verdict, RequestFailures Next) Fail(long beganAt, bool hasResponse, bool isProven)
    {
        // A wrong response to a new check is more likely a mistake in the check. Reporting that early stops nothing.
        bool counts = Counts(beganAt) || (!isProven && hasResponse && beganAt - StartedAt >= Settings.StartPeriod.TotalMilliseconds);
        RequestFailures next = this with
        {
            HasResponded = HasResponded || hasResponse,
            Count = Math.Min(Count + (counts ? 1 : 0), Settings.Failures),
            Silences = counts && HasResponded && !hasResponse ? Math.Min(Silences + 1, Settings.Failures) : 0,
        };
        RequestVerdict verdict =
            next.Count < Settings.Failures ? (HasPassed ? RequestVerdict.Tolerated : RequestVerdict.Starting)
            : !isProven ? RequestVerdict.Unproven
            : HasPassed || next.Silences == Settings.Failures ? RequestVerdict.Broken
            : RequestVerdict.FailingSinceStart;
        return (verdict, next);
    }
}
