using System.Threading.Channels;
using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Service.Alerts;

/// <summary>Runs the deliveries to one target: a dispatcher for each feed, and a queue for the alerts that cannot be stored.</summary>
internal sealed class AlertChannel : IAsyncDisposable
{
    private const int PendingMax = 16;
    private const int RetryDelaySeconds = 30;

    private readonly CancellationTokenSource _stop = new();
    private readonly Channel<AlertView> _unstored;
    private readonly Task _running;

    public AlertChannel(AlertTarget target, IServiceProvider services, TimeProvider time, ILogger logger)
    {
        Target = target;
        _unstored = Channel.CreateBounded<AlertView>(
            new(PendingMax) { FullMode = BoundedChannelFullMode.DropOldest },
            dropped => logger.AlertDropped(target.Name, "too many alerts are waiting", dropped.Text));
        _running = Task.WhenAll(AlertFeed.Of(target.Name)
            .Select(feed => ActivatorUtilities.CreateInstance<AlertDispatcher>(services, target, feed).RunAsync(_stop.Token))
            .Append(DeliverAsync(time, logger, _stop.Token)));
    }

    public AlertTarget Target { get; }

    public void Add(AlertView alert) => _unstored.Writer.TryWrite(alert);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private async Task DeliverAsync(TimeProvider time, ILogger logger, CancellationToken ct)
    {
        await foreach (AlertView alert in _unstored.Reader.ReadAllAsync(ct))
        {
            AlertOutcome outcome;
            while ((outcome = await AlertDelivery.SendAsync(Target, alert, time, ct)) is { IsAccepted: false, IsPermanent: false }
                && (time.GetUtcNow() - alert.At).TotalSeconds < Target.RetrySeconds)
            {
                logger.AlertRetried(alert.Id, Target.Name, outcome.Response, RetryDelaySeconds);
                await Task.Delay(TimeSpan.FromSeconds(RetryDelaySeconds), time, ct);
            }

            if (!outcome.IsAccepted)
            {
                logger.AlertDropped(Target.Name, outcome.Response, alert.Text);
            }
        }
    }
}
