using System.Data.Common;
using Quorate.Contracts;
using Quorate.Hosting.Database;
using Quorate.Hosting.Logging;
using Quorate.Hosting.Timing;
using Quorate.Scheduler.Service.Availability;
using Quorate.Scheduler.Service.Health;

namespace Quorate.Scheduler.Service.Status;

/// <summary>Stores confirmations and refreshes the last known state. Uses the database only when one arrived.</summary>
/// <remarks>In calm, all schedulers store the same replica's confirmation, so that their commits share one flush.</remarks>
internal sealed class ConfirmationRecorder(
    QuorumReports reports, ConfirmationStore store, LastKnownState lastKnown, IDatabase database, SchedulerTiming timing,
    Calm calm, MembershipRequest membership, TimeProvider time, ILogger<ConfirmationRecorder> logger) : BackgroundService
{
    private const int WritesPerValidityMax = 4;

    private static readonly TimeSpan CleaningInterval = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan TimerResolution = TimeSpan.FromMilliseconds(10);

    private readonly OutageLog _outage = new(logger, "Recording the confirmed cluster state", time);
    private volatile Confirmation? _stored;
    private TimeSpan _cleanAt;
    private TimeSpan? _askAt;
    private long? _verdictsCheckedAt;
    private Task _arrived = Task.CompletedTask;
    private bool _wasStale;
    private bool _hasCorrectedMarks;

    /// <summary>Time since the newest confirmation that this scheduler stored; null before the first.</summary>
    public TimeSpan? Age => reports.Now - _stored?.At;

    /// <summary>The freshness of that confirmation.</summary>
    public Freshness Freshness =>
        _stored is not { } stored ? Freshness.Unknown : reports.Now <= stored.ExpiresAt ? Freshness.Fresh : Freshness.Stale;

    /// <summary>How long that confirmation remains fresh; zero or less if it is not.</summary>
    public TimeSpan FreshFor => (_stored?.ExpiresAt - reports.Now) ?? TimeSpan.Zero;

    /// <summary>How much longer the leading replica's confirmation may be awaited; zero or less if any will do.</summary>
    private TimeSpan Patience =>
        calm.HasSettled && _stored is { } stored ? FreshFor - (stored.ValidFor / WritesPerValidityMax) : TimeSpan.Zero;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        new PeriodicLoop(time) { PausesFirst = true }.RunAsync(CheckAsync, PauseAsync, stoppingToken);

    private Task PauseAsync(CancellationToken ct) => Patience is { Ticks: > 0 } patience
        ? reports.Arrived.WaitAsync(_arrived, patience + TimerResolution, ct) : Task.Delay(timing.Tick, time, ct);

    private async Task CheckAsync(CancellationToken ct)
    {
        _arrived = reports.Arrived.Next;
        if ((Patience > TimeSpan.Zero ? reports.Leading : reports.Newest) is { } due && reports.Newest is { } newest
            && (_stored is not { } last || due.At - last.At >= last.ValidFor / WritesPerValidityMax))
        {
            await RecordAsync(newest, ct);
        }

        if (Freshness != Freshness.Fresh)
        {
            calm.Disturb();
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
                calm.Disturb();
                await RequestMembershipAsync(ct);
                return;
            }
            (_stored, _askAt) = (confirmation, null);
            if (reports.Now >= _cleanAt)
            {
                await store.RemoveOldAsync(connection, ct);
                _cleanAt = reports.Now + CleaningInterval;
            }
            await lastKnown.RefreshAsync(connection, ct);
            if (!calm.HasLastedSince(_verdictsCheckedAt))
            {
                _verdictsCheckedAt = time.GetTimestamp();
                await StoredVerdicts.WithdrawAsync(database, connection, lastKnown.View, ct);
                await StoredVerdicts.CatchUpAsync(database, connection, ct);
            }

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
            calm.Disturb();
        }
    }

    /// <summary>A confirmation of another generation may have overtaken its membership. After a ttl, that membership is lost.</summary>
    private Task RequestMembershipAsync(CancellationToken ct)
    {
        bool isDue = reports.Now >= _askAt;
        _askAt = isDue || _askAt is null ? reports.Now + timing.Sweep : _askAt;
        return isDue ? membership.SendAsync(ct) : Task.CompletedTask;
    }
}
