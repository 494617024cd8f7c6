using System.Data.Common;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Hosting.Database;
using Quorate.Hosting.Logging;
using Quorate.Hosting.Settings;
using Quorate.Hosting.Timing;
using Quorate.Scheduler.Core.Redundancy;
using Quorate.Scheduler.Service.Status;

namespace Quorate.Scheduler.Service.Redundancy;

/// <summary>In each round, stores this scheduler's report, reads the others, and records the problems that began or ended.</summary>
/// <remarks>Nothing here needs the bus. The local report is read even while an exchange with the database hangs.</remarks>
internal sealed class RedundancyMonitor(
    ReportFile file, ControlPlaneChecks checks, ProblemStore problems, IDatabase database, QuorateOptions options, TimeProvider time,
    ConfirmationRecorder recorder, ILogger<RedundancyMonitor> logger) : BackgroundService
{
    public static readonly TimeSpan Round = TimeSpan.FromSeconds(5);

    private readonly ReportStore _store = new();
    private readonly OutageLog _outage = new(logger, "Sharing the servers' reports", time);
    private volatile ReportHistory _history = ReportHistory.Empty;
    private volatile ServerReport? _server;
    private volatile IReadOnlyList<ProblemView> _observed = [];
    private volatile string? _failure;
    private ProblemChanges _changes = ProblemChanges.None;
    private Task _exchange = Task.CompletedTask;

    /// <summary>Why the last exchange with the database failed; null if it succeeded.</summary>
    public string? DatabaseFailure => _failure;

    /// <summary>All reports, as of the last round.</summary>
    public ReportHistory Current => _history.With(new(options.Replica, _server, _observed));

    /// <summary>The same, with the results of checks that the caller has just made and the reports that it has just read.</summary>
    public ReportHistory With(IEnumerable<ProblemView> engines, SchedulerReport[] stored) => _history.Updated(stored).With(new(
        options.Replica, _server,
        [.. engines, .. checks.OfBus(), .. checks.OfClock(), .. _observed.Where(problem => problem.Kind == Problems.Node)]));

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await new PeriodicLoop(time).EveryAsync(Round, ReadAsync, stoppingToken);
        await _exchange.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task ReadAsync(CancellationToken ct)
    {
        _server = checks.Complete(file.Read());
        if (!_exchange.IsCompleted)
        {
            _failure ??= "it does not respond";
            return;
        }

        await _exchange;
        _exchange = TryExchangeAsync(_server, ct);
    }

    private async Task TryExchangeAsync(ServerReport? server, CancellationToken ct)
    {
        try
        {
            await ExchangeAsync(server, ct);
            _failure = null;
            _outage.Succeeded();
        }
        catch (Exception failure) when (failure is not InvariantViolation && !ct.IsCancellationRequested)
        {
            // A failure to report problems must not stop the scheduler.
            _outage.Failed(failure).ReportsNotExchanged(failure.Message);
            _failure = failure.Message.ReplaceLineEndings(" ");
        }
    }

    private async Task ExchangeAsync(ServerReport? server, CancellationToken ct)
    {
        IReadOnlyList<ProblemView> ofBrokers = [.. await checks.OfBrokersAsync(server), .. checks.OfBus(), .. checks.OfClock()];
        _observed = [.. ofBrokers, .. _observed.Where(problem => problem.Kind is Problems.Database or Problems.Node)];
        await using (DbConnection connection = await database.OpenAsync(ct))
        {
            _observed = [.. ofBrokers, .. await checks.InDatabaseAsync(connection, server, ct)];
            var (reports, alerted) =
                await _store.ExchangeAsync(connection, new(options.Replica, server, _observed), isRenewed: recorder.Age < Round, ct);
            _history = _history.After(reports, alerted);
            _changes = _changes.After(_history.All(), alerted);
            foreach ((string scheduler, long renewal) in _history.Obsolete())
            {
                await ReportStore.RemoveAsync(connection, scheduler, renewal, ct);
            }
        }

        foreach (ProblemEvent change in _changes.Begun.Select(problem => new ProblemEvent(problem, HasEnded: false))
            .Concat(_changes.Ended.Select(problem => new ProblemEvent(problem, HasEnded: true))))
        {
            await problems.RecordAsync(change, ct);
        }
    }
}
