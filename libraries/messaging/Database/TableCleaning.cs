using Microsoft.Extensions.Hosting;
using Quorate.Hosting.Timing;

namespace Quorate.Hosting.Database;

/// <summary>Keeps tables from growing for ever. Every replica may do it; a row is removed once. What failed waits for the next time.</summary>
/// <param name="time">When the next time is.</param>
public abstract class TableCleaning(TimeProvider time) : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(10);

    /// <summary>Cleans once.</summary>
    protected abstract Task CleanAsync(DateTimeOffset now, CancellationToken cancellationToken);

    /// <summary>Says that the database did not let it.</summary>
    protected abstract void TellFailure(string reason);

    /// <inheritdoc/>
    protected sealed override Task ExecuteAsync(CancellationToken stoppingToken) =>
        new PeriodicLoop(time) { PausesFirst = true, LogFailure = (_, reason) => TellFailure(reason) }
            .EveryAsync(Interval, token => CleanAsync(time.GetUtcNow(), token), stoppingToken);
}
