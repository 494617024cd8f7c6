using Microsoft.Extensions.Logging;
using Quorate.Hosting.Timing;

namespace Quorate.Hosting.Outbox;

/// <summary>Sends the rows of a table whenever there are some, and looks from time to time for those that another replica left.</summary>
/// <param name="turn">The table, and whether it was empty at the last check.</param>
/// <param name="signal">Raised when this process wrote rows.</param>
/// <param name="batchMax">So many rows leave at once; after as many there may be more.</param>
/// <param name="alarm">Without one, an empty table is checked rarely.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">Hears of batches that failed.</param>
internal sealed class DispatchLoop(DispatchTurn turn, WakeSignal signal, int batchMax, Alarm alarm, TimeProvider time, ILogger logger)
{
    /// <summary>How often an empty table is checked for rows of a replica that failed between its commit and the send.</summary>
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan CalmInterval = TimeSpan.FromSeconds(10);

    /// <summary>How often rows that could not be sent are retried.</summary>
    private static readonly TimeSpan SweepInterval = TimeSpan.FromSeconds(1);

    /// <summary>While another replica has the turn, each pause is longer by this much. A turn usually lasts milliseconds.</summary>
    private static readonly TimeSpan BusyPause = TimeSpan.FromMilliseconds(2);

    /// <summary>So many in a row; a holder that takes longer waits for the broker itself, and asking often helps nobody.</summary>
    private const int BusyPausesMax = 32;

    private static readonly TimeSpan Cleaning = TimeSpan.FromMinutes(10);

    /// <summary>Runs until it is told to end.</summary>
    /// <param name="dispatch">Sends one batch; null when another replica has the turn, else how many rows left.</param>
    /// <param name="clean">Forgets what is too old.</param>
    /// <param name="stoppingToken">Ends it.</param>
    public Task RunAsync(Func<CancellationToken, Task<int?>> dispatch, Func<CancellationToken, Task> clean, CancellationToken stoppingToken)
    {
        long cleaned = time.GetTimestamp();
        int busyPauses = 0;
        int? sent = null;
        PeriodicLoop loop = new($"Reading {turn.Table}", time, logger)
        {
            IsOutage = static failure => failure is OperationCanceledException || PeriodicLoop.IsDatabaseOutage(failure),
            LogFailure = (log, reason) => log.DispatchFailed(turn.Table, reason),
        };
        return loop.RunAsync(SendAsync, PauseAsync, stoppingToken);

        async Task SendAsync(CancellationToken token)
        {
            sent = await dispatch(token);
            if (time.GetElapsedTime(cleaned) > Cleaning)
            {
                cleaned = time.GetTimestamp();
                await clean(token);
            }
            busyPauses = sent is null ? busyPauses + 1 : 0;
        }

        async Task PauseAsync(CancellationToken token)
        {
            if (loop.Failure is not null)
            {
                alarm.Raise();

                // A commit of this process shows that the database is back.
                await signal.WaitAsync(SweepInterval, token);
            }
            else if (turn.IsIdle && !alarm.IsRaised)
            {
                turn.ExpectsRows = await RestAsync(token);
            }
            else if (sent is null || sent < batchMax)
            {
                bool looksSoon = busyPauses is > 0 and <= BusyPausesMax;
                TimeSpan pause = looksSoon ? BusyPause * busyPauses : turn.IsIdle ? IdleInterval : SweepInterval;
                turn.ExpectsRows = await signal.WaitAsync(pause, token) || looksSoon;
            }
        }
    }

    /// <summary>The calm pause. True if this process has written rows.</summary>
    private async Task<bool> RestAsync(CancellationToken cancellation)
    {
        using CancellationTokenSource ended = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task<bool> written = signal.WaitAsync(CalmInterval, ended.Token);
        await alarm.PauseAsync(TimeSpan.Zero, CalmInterval, cancellation, written);
        await ended.CancelAsync();
        await ((Task)written).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return written is { IsCompletedSuccessfully: true, Result: true };
    }
}
