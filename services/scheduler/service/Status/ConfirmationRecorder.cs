using System.Data.Common;
using Quorate.Contracts;
using Quorate.Hosting.Database;
using Quorate.Hosting.Logging;
using Quorate.Hosting.Timing;
using Quorate.Scheduler.Service.Availability;
using Quorate.Scheduler.Service.Health;

namespace Quorate.Scheduler.Service.Status;

/// <summary>Stores confirmations and refreshes the last known state. Uses the database only when one arrived.</summary>
internal sealed class ConfirmationRecorder(
    QuorumReports reports, ConfirmationStore store, LastKnownState lastKnown, IDatabase database, SchedulerTiming timing,
    TimeProvider time, ILogger<ConfirmationRecorder> logger) : BackgroundService
{
    private const int WritesPerValidityMax = 4;

    private static readonly TimeSpan CleaningInterval = TimeSpan.FromMinutes(1);

    private readonly OutageLog _outage = new(logger, "Recording the confirmed cluster state", time);
    private volatile Confirmation? _stored;
    private TimeSpan _cleanAt;
    private bool _wasStale;
    private bool _hasCorrectedMarks;

    /// <summary>Time since the newest confirmation that this scheduler stored; null before the first.</summary>
    public TimeSpan? Age => reports.Now - _stored?.At;

    /// <summary>The freshness of that confirmation.</summary>
    public Freshness Freshness =>
        _stored is not { } stored ? Freshness.Unknown : reports.Now <= stored.ExpiresAt ? Freshness.Fresh : Freshness.Stale;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        new PeriodicLoop(time) { PausesFirst = true }.EveryAsync(timing.Tick, CheckAsync, stoppingToken);

    private async Task CheckAsync(CancellationToken ct)
    {
        if (reports.Newest is { } newest && (_stored is not { } last || newest.At - last.At >= last.ValidFor / WritesPerValidityMax))
        {
            await RecordAsync(newest, ct);
        }

        bool isStale = Freshness == Freshness.Stale;
        if (isStale && !_wasStale)
        {
            logger.StatusStale();
        }
        else if (_wasStale && !isStale)
        {
            logger.StatusFresh();
        }
        _wasStale = isStale;
    }

    private async Task RecordAsync(Confirmation confirmation, CancellationToken ct)
    {
        try
        {
            await using DbConnection connection = await database.OpenAsync(ct);
            await (Freshness == Freshness.Fresh ? Task.CompletedTask : store.NoteGapAsync(connection, ct));
            if (!await store.WriteAsync(connection, confirmation, reports.Now, ct))
            {
                return;
            }
            _stored = confirmation;
            if (reports.Now >= _cleanAt)
            {
                await store.RemoveOldAsync(connection, ct);
                _cleanAt = reports.Now + CleaningInterval;
            }
            await lastKnown.RefreshAsync(connection, ct);
            await StoredVerdicts.WithdrawAsync(database, connection, lastKnown.View, ct);
            await StoredVerdicts.CatchUpAsync(database, connection, ct);
            if (!_hasCorrectedMarks)
            {
                await AvailabilityStore.CorrectAsync(connection, time.GetUtcNow(), ct);
                _hasCorrectedMarks = true;
            }
            _outage.Succeeded();
        }
        catch (Exception failure) when (failure is not InvariantViolation && !ct.IsCancellationRequested)
        {
            // A failure to display the state must not stop the scheduler.
            _outage.Failed(failure).StatusNotRecorded(failure.Message);
        }
    }
}
