using System.Data.Common;
using System.Net.Sockets;
using Quorate.Hosting.Database;
using Quorate.Hosting.Logging;
using Quorate.Scheduler.Service.Evaluation;

namespace Quorate.Scheduler.Service.Events;

/// <summary>Rings when an event was written, by whichever replica. A hint: whoever waits for it looks again after a while all the same (rule S13).</summary>
internal sealed class EventBell(IDatabase database, Calm calm, TimeProvider time, ILogger<EventBell> logger) : BackgroundService
{
    private static readonly TimeSpan ListenAgainAfter = TimeSpan.FromSeconds(2);

    private readonly OutageLog _outage = new(logger, "Receiving database notifications", time);
    private readonly Wakeup _wakeup = new(time, Wakeup.OnThreadPool);

    /// <summary>Ends when it rings next. Take it before you look, so that nothing comes in between.</summary>
    public Task Next => _wakeup.Next;

    /// <inheritdoc cref="Wakeup.WaitAsync"/>
    public Task<bool> WaitAsync(Task next, TimeSpan timeout, CancellationToken ct) => _wakeup.WaitAsync(next, timeout, ct);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                await database.ListenAsync(EventStore.Channel, Ring, stoppingToken);
            }
            catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
            {
                return;
            }
            catch (Exception failure) when (failure is DbException or TimeoutException or SocketException or IOException or DatabaseForgetsException or OperationCanceledException)
            {
                _outage.Failed(failure).EventsNotHeard(failure.Message);
                await Task.Delay(ListenAgainAfter, time, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private void Ring()
    {
        _outage.Succeeded();
        calm.Disturb();
        _wakeup.Raise();
    }
}
