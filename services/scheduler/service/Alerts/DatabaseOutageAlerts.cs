using Quorate.Contracts.Views;
using Quorate.Hosting.Settings;
using Quorate.Hosting.Timing;
using Quorate.Scheduler.Core.Alerts;
using Quorate.Scheduler.Core.Redundancy;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Redundancy;
using Quorate.Scheduler.Service.Status;

namespace Quorate.Scheduler.Service.Alerts;

/// <summary>Alerts one target to a database outage. Such an alert cannot be stored, so each scheduler sends its own from memory.</summary>
internal sealed class DatabaseOutageAlerts(
    AlertTarget target, RedundancyMonitor monitor, QuorumReports reports, ConfigurationHolder configuration, QuorateOptions options,
    TimeProvider time, ILogger<DatabaseOutageAlerts> logger) : BackgroundService
{
    private const int PendingMax = 16;
    private const int RetryDelaySeconds = 30;

    private readonly Queue<AlertView> _pending = new();
    private DatabaseOutageState _state = new();
    private long? _failedAt;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        new PeriodicLoop(time) { PausesFirst = true }.EveryAsync(RedundancyMonitor.Round, CheckAsync, stoppingToken);

    private async Task CheckAsync(CancellationToken ct)
    {
        string? reason = monitor.DatabaseFailure ?? (reports.AllLackDatabase ? "no quorum replica can commit" : null);
        (_state, ProblemEvent? change) = _state.After(reason is null ? null : Observations.DatabaseOutage(options.Replica, reason));
        if (change is not null)
        {
            Enqueue(change);
        }

        if (_pending.Count > 0 && (_failedAt is not { } at || time.GetElapsedTime(at).TotalSeconds >= RetryDelaySeconds))
        {
            await DeliverAsync(_pending.Peek(), ct);
        }
    }

    private void Enqueue(ProblemEvent change)
    {
        DateTimeOffset now = time.GetUtcNow();
        EventView source = new()
        {
            Id = $"{options.Replica}-{now.ToUnixTimeMilliseconds()}",
            At = now,
            Kind = ProblemEvent.Kind,
            Text = change.Describe() ?? "",
        };
        foreach (AlertView alert in new AlertRules(configuration.Current.ClusterName, source).Of(change).Where(target.Accepts))
        {
            _pending.Enqueue(alert);
        }

        if (_pending.Count > PendingMax)
        {
            logger.AlertDropped(target.Name, "too many alerts are waiting", _pending.Dequeue().Text);
        }
    }

    private async Task DeliverAsync(AlertView alert, CancellationToken ct)
    {
        AlertFailure? failure;
        try
        {
            failure = await AlertDelivery.SendAsync(target, alert, time, ct);
        }
        catch (Exception unexpected) when (!ct.IsCancellationRequested)
        {
            // No failure of alerting may stop the scheduler.
            failure = new(unexpected.Message);
        }

        if (failure is { IsPermanent: false } && (time.GetUtcNow() - alert.At).TotalSeconds < target.RetrySeconds)
        {
            logger.AlertRetried(alert.Id, target.Name, failure.Reason, RetryDelaySeconds);
            _failedAt = time.GetTimestamp();
            return;
        }

        _pending.Dequeue();
        _failedAt = null;
        if (failure is not null)
        {
            logger.AlertDropped(target.Name, failure.Reason, alert.Text);
        }
    }
}
