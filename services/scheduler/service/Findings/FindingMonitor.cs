using System.Collections.Immutable;
using System.Data.Common;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Hosting.Database;
using Quorate.Hosting.Settings;
using Quorate.Hosting.Telemetry.Metrics;
using Quorate.Hosting.Timing;
using Quorate.Scheduler.Core.Findings;
using Quorate.Scheduler.Service.Redundancy;
using Quorate.Scheduler.Service.Status;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Findings;

/// <summary>Stores the findings for SQL and metrics, and records those that begin or end.</summary>
/// <remarks>Only the first working scheduler by name does so, because two with different views would undo each other's alerts.</remarks>
internal sealed class FindingMonitor(
    StatusQuery status, FindingStore store, ExaminationSchedule examinations, ConfirmationStore confirmations, QuorumReports reports,
    IDatabase database, QuorateOptions options, TimeProvider time, ILogger<FindingMonitor> logger) : BackgroundService, IGaugeSource
{
    private volatile FindingView[] _problems = [];
    private FindingChanges _changes = FindingChanges.None;

    public ImmutableArray<MetricDefinition> Gauges => [MetricCatalogue.Finding];

    public Task<IReadOnlyList<GaugeValue>> ReadAsync(CancellationToken cancellationToken) => Task.FromResult<IReadOnlyList<GaugeValue>>(
    [
        .. _problems.DistinctBy(finding => (finding.Code, finding.Severity, finding.Subject))
            .Select(finding => new GaugeValue(MetricCatalogue.Finding, 1, finding.Code ?? "", finding.Severity, finding.Subject ?? "")),
    ]);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await new PeriodicLoop("Recording findings", time, logger)
        {
            PausesFirst = true,
            IsOutage = static failure => failure is not InvariantViolation, // A failure to report problems must not stop the scheduler.
            LogFailure = RedundancyLog.FindingsNotRecorded,
        }.EveryAsync(
            RedundancyMonitor.Round, async ct => await (await TryFollowAsync(ct) ? Task.CompletedTask : RecordAsync(ct)), stoppingToken);
        await examinations.EndAsync();
    }

    /// <summary>Takes the findings that another scheduler has stored; false if this one must decide them.</summary>
    private async Task<bool> TryFollowAsync(CancellationToken ct)
    {
        try
        {
            await using DbConnection connection = await database.OpenAsync(ct);
            string? first = (await confirmations.ReadSchedulersAsync(connection, ct)).Where(one => one.State == ComponentState.Up)
                .Select(scheduler => scheduler.Name).Min(StringComparer.Ordinal);
            if (reports.IsComplete && (first ?? options.Replica) == options.Replica)
            {
                return false;
            }

            _problems = SchedulerJson.TryParse<FindingView[]>(await FindingStore.ReadAsync(connection, FindingStore.Current, ct)) ?? [];
            _changes = FindingChanges.None;
            return true;
        }
        catch (Exception failure) when (failure is DbException or TimeoutException)
        {
            return false;
        }
    }

    private async Task RecordAsync(CancellationToken ct)
    {
        ClusterView cluster = await status.ReadAsync(checksBrokers: false, ct);
        _problems = [.. (cluster.Findings ?? []).Where(Severity.IsProblem)];
        Dictionary<string, string> stored = await store.ReadAllAsync(ct);
        if (SchedulerJson.TryParse<FindingView[]>(stored.GetValueOrDefault(FindingStore.Current))?.SequenceEqual(_problems) != true)
        {
            await store.WriteAsync(FindingStore.Current, _problems, ct);
        }

        string alerted = stored.GetValueOrDefault(FindingStore.Alerted, "[]");
        _changes = _changes.After(cluster, SchedulerJson.TryParse<FindingView[]>(alerted) ?? []);
        await (_changes.Events.IsEmpty ? Task.CompletedTask : store.RecordAsync(_changes, alerted, ct));
        await examinations.StepAsync(cluster, SchedulerJson.TryParse<Examination>(stored.GetValueOrDefault(FindingStore.Examined)), ct);
    }
}
