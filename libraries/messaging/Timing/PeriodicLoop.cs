using System.Data.Common;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Hosting.Database;
using Quorate.Hosting.Logging;
using Quorate.Hosting.Processes;

namespace Quorate.Hosting.Timing;

/// <summary>Repeats a round of background work until it is stopped, and then returns normally.</summary>
/// <param name="activity">Names the work in the log, as the subject of "... works again".</param>
/// <param name="time">Measures intervals and outages.</param>
/// <param name="logger">Receives the beginning and the end of an outage.</param>
internal sealed class PeriodicLoop(string activity, TimeProvider time, ILogger logger)
{
    private readonly OutageLog _outage = new(logger, activity, time);

    /// <summary>A loop that writes nothing to the log.</summary>
    public PeriodicLoop(TimeProvider time)
        : this("Background work", time, NullLogger.Instance)
    {
    }

    /// <summary>Logs the cause of an outage, after which the loop continues. If null, every failure ends the loop.</summary>
    public Action<ILogger, string>? LogFailure { get; init; }

    /// <summary>Selects the failures that are an outage. Any other ends the loop.</summary>
    public Predicate<Exception> IsOutage { get; init; } = IsDatabaseOutage;

    /// <summary>If set, the process is restarted when a round exceeds <see cref="LoopWatchdog.RoundMax"/> by this time.</summary>
    public Func<TimeSpan>? WatchdogAllowance { get; init; }

    /// <summary>If false, the first round begins at once.</summary>
    public bool PausesFirst { get; init; }

    /// <summary>Why the last round failed; null if it succeeded.</summary>
    public Exception? Failure { get; private set; }

    public static bool IsDatabaseOutage(Exception failure) => failure is DbException or TimeoutException or DatabaseForgetsException;

    /// <summary>Begins a round in each interval.</summary>
    public async Task EveryAsync(TimeSpan interval, Func<CancellationToken, Task> round, CancellationToken stop)
    {
        using PeriodicTimer timer = new(interval, time);
        await RunAsync(round, async token => await timer.WaitForNextTickAsync(token), stop);
    }

    /// <summary>Alternates between a round and a pause, which can depend on <see cref="Failure"/> or end at a signal.</summary>
    public async Task RunAsync(Func<CancellationToken, Task> round, Func<CancellationToken, Task> pause, CancellationToken stop)
    {
        try
        {
            await (PausesFirst ? pause(stop) : Task.CompletedTask);
            while (!stop.IsCancellationRequested)
            {
                await AttemptAsync(round, stop);
                await pause(stop);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The host is stopping.
        }
    }

    private async Task AttemptAsync(Func<CancellationToken, Task> round, CancellationToken stop)
    {
        using IDisposable? watched = WatchdogAllowance is null ? null : LoopWatchdog.Watch(activity, WatchdogAllowance());
        try
        {
            await round(stop);
            Failure = null;
            _outage.Succeeded();
        }
        catch (Exception failure) when (LogFailure is not null && IsOutage(failure))
        {
            stop.ThrowIfCancellationRequested();
            Failure = failure;
            LogFailure(_outage.Failed(failure), failure.Message);
        }
    }
}
