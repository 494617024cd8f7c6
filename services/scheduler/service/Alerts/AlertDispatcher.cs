using Quorate.Contracts.Views;
using Quorate.Hosting.Database;
using Quorate.Hosting.Timing;
using Quorate.Scheduler.Core.Findings;
using Quorate.Scheduler.Service.Events;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Alerts;

/// <summary>Delivers the alerts of one feed to one target, in order and at least once.</summary>
/// <remarks>
/// <para>The event table is the queue, so recovery does no extra work for alerts. No lock or connection is held during a delivery.</para>
/// <para>
/// Before each delivery, a scheduler claims the target by writing a wait time to its cursor. If the scheduler dies or hangs, the others
/// see the cursor unchanged for that time, each on its own clock, and one of them repeats the delivery.
/// </para>
/// </remarks>
internal sealed class AlertDispatcher(
    AlertTarget target, AlertFeed feed, EventAlerts alerts, IDatabase database, EventBell bell, TimeProvider time,
    ILogger<AlertDispatcher> logger)
{
    private const int ClaimMarginSeconds = 5;
    private const int RetryDelaySecondsMax = 60;

    private static readonly TimeSpan BatchDelay = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan WatchInterval = TimeSpan.FromSeconds(1);

    /// <summary>Covers a lost notification.</summary>
    private static readonly TimeSpan IdleInterval = TimeSpan.FromMinutes(1);

    private (long Version, long Timestamp) _seen = (-1, 0);
    private long _repeatedAt = time.GetTimestamp();

    public Task RunAsync(CancellationToken stoppingToken)
    {
        PeriodicLoop loop = new($"Alert delivery to {feed.Cursor}", time, logger)
        {
            IsOutage = static _ => true, // No failure of alerting may stop the scheduler.
            LogFailure = (log, reason) => log.AlertsPaused(target.Name, reason),
        };
        TimeSpan pause = WatchInterval;
        return loop.RunAsync(
            async ct => pause = await StepAsync(ct), ct => Task.Delay(loop.Failure is null ? pause : WatchInterval, time, ct),
            stoppingToken);
    }

    /// <returns>The pause before the next step.</returns>
    private async Task<TimeSpan> StepAsync(CancellationToken ct)
    {
        Task newEvent = bell.Next;
        AlertCursor cursor = await AlertCursor.ReadAsync(database, feed.Cursor, ct);
        if (_seen.Version != cursor.Version)
        {
            _seen = (cursor.Version, time.GetTimestamp());
        }

        if (time.GetElapsedTime(_seen.Timestamp).TotalSeconds < cursor.WaitSeconds)
        {
            return WatchInterval;
        }

        EventPosition position = EventPosition.Parse(cursor.LastEvent) ?? EventPosition.Start;
        IReadOnlyList<EventView> events = await EventStore.AfterAsync(database, position, null, ct);
        if (events.Count == 0)
        {
            await RepeatOpenAsync(cursor, ct);
            await newEvent.WaitAsync(IdleInterval, time, ct).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return BatchDelay;
        }

        if (position != EventPosition.Start && !await EventStore.KnowsAsync(database, position, ct))
        {
            cursor = Drop(cursor, "older events", "the event log no longer contains them") with { NextAlert = 0 };
        }

        // The longer pause gives the retry to another scheduler, in case the fault is on this machine.
        return await DeliverAsync(cursor, events, ct) ? BatchDelay : 2 * WatchInterval;
    }

    /// <returns>False if a delivery must be retried, or another scheduler has the target.</returns>
    private async Task<bool> DeliverAsync(AlertCursor cursor, IReadOnlyList<EventView> events, CancellationToken ct)
    {
        long version = cursor.Version;
        foreach (EventView source in events)
        {
            TimeSpan age = time.GetUtcNow() - source.At;
            var pending = (feed.Contains(source) ? await alerts.OfAsync(source, ct) : []).Index().Skip((int)cursor.NextAlert);
            foreach ((int index, AlertView alert) in pending.Where(entry => target.Accepts(entry.Item)))
            {
                AlertCursor claim = cursor with { NextAlert = index, WaitSeconds = target.TimeoutSeconds + ClaimMarginSeconds };
                if (await claim.TrySaveAsync(database, ct) is not { } claimed)
                {
                    return false;
                }

                AlertOutcome outcome = age.TotalSeconds > AlertTarget.AgeSecondsMax
                    ? new("the alert is more than a day old", IsPermanent: true)
                    : await AlertDelivery.SendAsync(target, alert, time, ct);
                if (outcome is { IsAccepted: false, IsPermanent: false } && age.TotalSeconds < target.RetrySeconds)
                {
                    await Postpone(claimed, alert, outcome.Response).TrySaveAsync(database, ct);
                    return false;
                }

                cursor = (outcome.IsAccepted ? claimed : Drop(claimed, alert.Text, outcome.Response)) with { Failures = 0 };
            }

            cursor = cursor with { LastEvent = source.Id, NextAlert = 0 };
        }

        // Events without an alert can be read again after a failover, so passing them needs no flush.
        return await (cursor with { WaitSeconds = 0, Failures = 0 }).TrySaveAsync(database, ct, cursor.Version != version) is not null;
    }

    /// <summary>Alertmanager forgets its alerts when it restarts. The claim keeps a repetition from overtaking an incident's end.</summary>
    private async Task RepeatOpenAsync(AlertCursor cursor, CancellationToken ct)
    {
        if (target.Options.Alertmanager is null || feed.Kind != FindingEvent.Kind || time.GetElapsedTime(_repeatedAt) < IdleInterval)
        {
            return;
        }

        _repeatedAt = time.GetTimestamp();
        foreach (AlertView alert in (await alerts.OfOpenIncidentsAsync(ct)).Where(target.Accepts))
        {
            AlertCursor claim = cursor with { WaitSeconds = target.TimeoutSeconds + ClaimMarginSeconds };
            if (await claim.TrySaveAsync(database, ct, isDurable: false) is not { } claimed)
            {
                return;
            }

            await AlertDelivery.SendAsync(target, alert, time, ct);
            cursor = await (claimed with { WaitSeconds = 0 }).TrySaveAsync(database, ct, isDurable: false) ?? claimed;
        }
    }

    private AlertCursor Postpone(AlertCursor cursor, AlertView alert, string reason)
    {
        long delay = (long)Math.Min(Math.Pow(2, cursor.Failures), RetryDelaySecondsMax);
        logger.AlertRetried(alert.Id, target.Name, reason, delay);
        return cursor with { WaitSeconds = delay, Failures = cursor.Failures + 1, Error = SchedulerJson.Storable(reason) };
    }

    private AlertCursor Drop(AlertCursor cursor, string alert, string reason)
    {
        logger.AlertDropped(target.Name, reason, alert);
        return cursor with { Error = SchedulerJson.Storable(reason), DroppedAt = time.GetUtcNow().ToUnixTimeMilliseconds() };
    }
}
