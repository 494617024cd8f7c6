using Microsoft.Extensions.Logging;

namespace Quorate.Hosting.Logging;

/// <summary>
/// Logs the outage of one activity that is retried: one line for each cause, and one when the activity succeeds again. Thread-safe.
/// </summary>
/// <remarks>The caller writes its own event to the logger that <c>Failed</c> returns. Repetitions are written at debug level.</remarks>
/// <param name="logger">Receives the lines.</param>
/// <param name="activity">The subject of "... works again", for example "Service placement".</param>
/// <param name="time">Measures the outage.</param>
public sealed class OutageLog(ILogger logger, string activity, TimeProvider time)
{
    /// <summary>The causes that one outage remembers. A cause can contain a number that differs in every attempt.</summary>
    internal const int CausesMax = 5;

    /// <summary>The least time between two lines once <see cref="CausesMax"/> causes have been logged.</summary>
    internal static readonly TimeSpan FurtherCauseInterval = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly Queue<string> _causes = [];
    private readonly ILogger _debug = new DebugLevelLogger(logger);
    private long _beganAt;
    private long _loggedAt;

    /// <summary>True when the component that threw <paramref name="failure"/> logs the beginning and end of that outage itself.</summary>
    public static bool IsReported(Exception failure) => failure is IReportedFailure { IsReported: true };

    /// <summary>The logger for a failure that is not retried: it writes at debug level if the failure <see cref="IsReported"/>.</summary>
    public static ILogger UnlessReported(ILogger logger, Exception failure) => IsReported(failure) ? new DebugLevelLogger(logger) : logger;

    /// <summary>Records a failed attempt, unless the failure <see cref="IsReported"/>. Its message is the cause.</summary>
    /// <returns>The logger for this attempt.</returns>
    public ILogger Failed(Exception failure) => IsReported(failure) ? _debug : Failed(failure.Message);

    /// <summary>Records a failed attempt.</summary>
    /// <returns>The logger for this attempt.</returns>
    public ILogger Failed(string cause)
    {
        lock (_lock)
        {
            if (_causes.Contains(cause) || (_causes.Count == CausesMax && time.GetElapsedTime(_loggedAt) < FurtherCauseInterval))
            {
                return _debug;
            }
            _loggedAt = time.GetTimestamp();
            if (_causes.Count == 0)
            {
                _beganAt = _loggedAt;
            }
            else if (_causes.Count == CausesMax)
            {
                _causes.Dequeue();
            }
            _causes.Enqueue(cause);
            return logger;
        }
    }

    /// <summary>Records a successful attempt. Logs event 1571 if that ends an outage.</summary>
    public void Succeeded()
    {
        TimeSpan duration;
        lock (_lock)
        {
            if (_causes.Count == 0)
            {
                return;
            }
            _causes.Clear();
            duration = time.GetElapsedTime(_beganAt);
        }
        logger.OutageEnded(activity, duration.TotalSeconds);
    }
}
