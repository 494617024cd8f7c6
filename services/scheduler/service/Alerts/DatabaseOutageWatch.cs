using System.Data.Common;
using Quorate.Contracts.Views;
using Quorate.Hosting.Database;
using Quorate.Hosting.Settings;
using Quorate.Hosting.Timing;
using Quorate.Scheduler.Core.Alerts;
using Quorate.Scheduler.Core.Findings;
using Quorate.Scheduler.Core.Redundancy;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Findings;
using Quorate.Scheduler.Service.Redundancy;
using Quorate.Scheduler.Service.Status;

namespace Quorate.Scheduler.Service.Alerts;

/// <summary>Raises the alerts of a database outage, which cannot be stored. Each scheduler sends its own from memory.</summary>
/// <remarks>The outages are numbered in the database, so that all schedulers give the next one the same id.</remarks>
internal sealed class DatabaseOutageWatch(
    AlertTargets targets, RedundancyMonitor monitor, QuorumReports reports, FindingStore store, IDatabase database,
    ConfigurationHolder configuration, QuorateOptions options, TimeProvider time, ILogger<DatabaseOutageWatch> logger) : BackgroundService
{
    private const int RoundsPerReading = 6;

    private DatabaseOutageState _state = new();
    private long _ended;
    private int _rounds;
    private Task _reading = Task.CompletedTask;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await new PeriodicLoop(time) { PausesFirst = true }.EveryAsync(RedundancyMonitor.Round, CheckAsync, stoppingToken);
        await _reading;
    }

    private Task CheckAsync(CancellationToken ct)
    {
        // While the quorum replicas commit, only this scheduler is cut off, and the others report that.
        string? reason = reports.AllLackDatabase ? "no quorum replica can commit" : reports.Newest is null ? monitor.DatabaseFailure : null;
        (_state, ProblemEvent? change) = _state.After(reason is null ? null : Observations.DatabaseOutage(options.Replica, reason));
        if (change is not null)
        {
            targets.SendFromMemory(AlertOf(change));
            (_ended, _rounds) = (_ended + (change.HasEnded ? 1 : 0), 0);
        }

        if (reason is null && targets.Current.Count > 0 && _reading.IsCompleted && _rounds++ % RoundsPerReading == 0)
        {
            _reading = ShareCountAsync(ct);
        }

        return Task.CompletedTask;
    }

    private AlertView AlertOf(ProblemEvent change)
    {
        string incident = $"database-{_ended + 1}";
        EventView source = new()
        {
            Id = $"{incident}-{(change.HasEnded ? "end" : "start")}", At = time.GetUtcNow(), Kind = FindingEvent.Kind,
            Text = change.Describe() ?? "",
        };
        FindingView cause = new() { Severity = Severity.Critical, Check = "cluster", Code = Problems.CodeOf(change.Problem), Text = "" };
        return new AlertRules(configuration.Current.ClusterName, source)
            .Of(new FindingEvent(cause, change.HasEnded) { Incident = incident }).Single() with { Problem = change.Problem.Kind };
    }

    private async Task ShareCountAsync(CancellationToken ct)
    {
        try
        {
            await using DbConnection connection = await database.OpenAsync(ct);
            string? text = await FindingStore.ReadAsync(connection, FindingStore.DatabaseOutages, ct);
            long stored = long.TryParse(text, out long read) ? read : 0;
            await (stored < _ended ? store.CountDatabaseOutageAsync(_ended, ct) : Task.CompletedTask);
            _ended = _state.Alerted is null ? Math.Max(_ended, stored) : _ended;
        }
        catch (Exception failure) when (PeriodicLoop.IsDatabaseOutage(failure) || ct.IsCancellationRequested)
        {
            logger.OutagesNotCounted(failure.Message);
        }
    }
}
