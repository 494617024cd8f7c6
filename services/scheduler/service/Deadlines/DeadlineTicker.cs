using System.Diagnostics;
using Quorate.Contracts;
using Quorate.Hosting.Processes;
using Quorate.Hosting.Sagas;
using Quorate.Hosting.Telemetry.Tracing;
using Quorate.Hosting.Timing;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Workflows;
using Quorate.Scheduler.Service.Evaluation;
using Quorate.Scheduler.Service.Sagas;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Deadlines;

/// <summary>
/// Makes due what is due: an operation nobody answered in time is sent again. A deadline stays due until its row moves (rule S13),
/// and never replaces an owner (rule S8).
/// </summary>
/// <remarks>While no operation is pending it checks once per sweep, for deadlines that a failed replica left.</remarks>
internal sealed class DeadlineTicker(
    ISchedulerStore store, ServiceTransitions transitions, ArbiterLooks looks, OperationProgress progress, SchedulerTiming timing,
    Calm calm, TimeProvider time, ILogger<DeadlineTicker> logger) : BackgroundService
{
    private const int BatchMax = 1000;

    /// <summary>Resends per tick while results keep arriving. More would only lengthen the queue that delays them.</summary>
    private const int BusyBatchMax = 10;

    /// <summary>Services whose deadline could not be looked at, so that it is said once and not at every tick.</summary>
    private HashSet<ServiceName> _skipped = [];

    /// <summary>Completes when this replica sets a deadline. Null unless the last check found no pending operation.</summary>
    private Task? _idleUntil;

    private long? _idleAt;

    public Task RunAsync(CancellationToken ct) => new PeriodicLoop("Checking operation deadlines", time, logger)
    {
        PausesFirst = true,
        WatchdogAllowance = () => timing.Sweep * LoopWatchdog.LeasesPerRound,
        IsOutage = static failure => PeriodicLoop.IsDatabaseOutage(failure) || failure is SagaConflictException,
        LogFailure = Log.TickFailed,
    }.RunAsync(CheckAsync, PauseAsync, ct);

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RunAsync(stoppingToken);

    private async Task CheckAsync(CancellationToken ct)
    {
        if (_idleUntil is { IsCompleted: false } && calm.HasLastedSince(_idleAt))
        {
            return;
        }

        Task deadlineSet = progress.DeadlineSet.Next;
        (_idleUntil, _idleAt) = (null, time.GetTimestamp());
        _idleUntil = await store.RunAsync(TickAsync, ct) ? null : deadlineSet;
    }

    private async Task PauseAsync(CancellationToken ct)
    {
        await (_idleUntil is null ? Task.CompletedTask : progress.DeadlineSet.WaitAsync(_idleUntil, timing.Sweep, ct));
        await Task.Delay(timing.Tick, time, ct);
    }

    /// <returns>False if no operation is pending.</returns>
    private async Task<bool> TickAsync(ISchedulerTransaction work)
    {
        int pendingCount = await work.CountDeadlinesAsync();
        if (pendingCount == 0)
        {
            return false;
        }
        calm.Disturb();
        List<ServiceName> due = [.. (await work.ReadOverdueAsync(time.GetUtcNow())).Select(service => service.Record)
            .Where(record => !progress.IsInProgress(record) && !progress.AwaitsSlowCommits(record)
                && !ResendPacing.AwaitsBacklog(record, pendingCount, time.GetUtcNow()))
            .OrderBy(record => record.Pending?.Deadline).Take(progress.IsReceivingResults ? BusyBatchMax : BatchMax)
            .Select(record => record.Name)];
        foreach (RowUnreadableException broken in work.Unreadable.Where(broken => !_skipped.Contains(broken.Service)))
        {
            logger.DeadlineSkipped(broken.Service, broken.Message);
        }
        _skipped = [.. work.Unreadable.Select(broken => broken.Service)];
        // A locked row is changing or stays due. Waiting for it would delay all other deadlines.
        if (due.Count > 0 && await work.LockAsync(due, skipsLocked: true) is { Count: > 0 } rows)
        {
            MembershipView membership = await looks.ReadVerifiedAsync(work);
            List<ServiceSaga> sagas = [];
            foreach (StoredService row in rows)
            {
                using Activity? span = Traces.Begin($"deadline {row.Record.Name}", row.Trace);
                sagas.Add(transitions.Open(row, membership));
                await transitions.RaiseAsync(sagas[^1], new SagaInput("deadline", new ServiceEvent.DeadlineDue()));
            }
            await transitions.SaveAsync(work, sagas);
        }
        return true;
    }
}
