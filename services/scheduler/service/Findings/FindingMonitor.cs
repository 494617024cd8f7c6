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

/// <summary>Stores the findings for SQL and metrics, and records the incidents that begin or end.</summary>
/// <remarks>Only the first working scheduler by name does so, because two with different views would undo each other's alerts.</remarks>
internal sealed class FindingMonitor(
    StatusQuery status, FindingStore store, ExaminationSchedule examinations, ConfirmationStore confirmations, QuorumReports reports,
    IDatabase database, QuorateOptions options, Calm calm, TimeProvider time, ILogger<FindingMonitor> logger)
    : BackgroundService, IGaugeSource
{
    private volatile FindingView[] _problems = [];
    private IncidentChanges _changes = IncidentChanges.None;
    private string[] _conditions = [];
    private long? _idleAt;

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
            string[] working = [.. (await confirmations.ReadSchedulersAsync(connection, ct)).Where(one => one.State == ComponentState.Up)
                .Select(scheduler => scheduler.Name).Order(StringComparer.Ordinal)];
            Follow([.. working, .. status.Conditions()]);
            if (reports.IsComplete && working.FirstOrDefault(options.Replica) == options.Replica)
            {
                return false;
            }

            _problems = SchedulerJson.TryParse<FindingView[]>(await FindingStore.ReadAsync(connection, FindingStore.Current, ct)) ?? [];
            _changes = IncidentChanges.None;
            return true;
        }
        catch (Exception failure) when (failure is DbException or TimeoutException)
        {
            calm.Disturb();
            return false;
        }
    }

    private void Follow(string[] conditions)
    {
        if (!conditions.SequenceEqual(_conditions))
        {
            calm.Disturb();
        }

        _conditions = conditions;
    }

    private async Task RecordAsync(CancellationToken ct)
    {
        if (calm.HasLastedSince(_idleAt))
        {
            return;
        }

        (long began, _idleAt) = (time.GetTimestamp(), null);
        ClusterView cluster = await status.ReadAsync(checksBrokers: false, ct);
        _problems = [.. (cluster.Findings ?? []).Where(Severity.IsProblem)];
        Dictionary<string, string> stored = await store.ReadAllAsync(ct);
        if (SchedulerJson.TryParse<FindingView[]>(stored.GetValueOrDefault(FindingStore.Current))?.SequenceEqual(_problems) != true)
        {
            await store.WriteAsync(FindingStore.Current, _problems, ct);
        }

        DateTimeOffset now = time.GetUtcNow();
        var planned = SchedulerJson.TryParse<Dictionary<string, DateTimeOffset>>(stored.GetValueOrDefault(FindingStore.Planned)) ?? [];
        if (cluster.Freshness == Freshness.Fresh && PlannedWork.Since(cluster, planned, now) is var since
            && !since.Keys.ToHashSet().SetEquals(planned.Keys))
        {
            await store.WriteAsync(FindingStore.Planned, since, ct);
        }

        Examination? examination = SchedulerJson.TryParse<Examination>(stored.GetValueOrDefault(FindingStore.Examined));
        Incident[] open = SchedulerJson.TryParse<Incident[]>(stored.GetValueOrDefault(FindingStore.Incidents)) ??
        [
            .. (SchedulerJson.TryParse<FindingView[]>(stored.GetValueOrDefault(FindingStore.Alerted)) ?? [])
                .Select((finding, index) => Incident.Of(finding, $"earlier-{index + 1}", now)),
        ];
        _changes = _changes.After(cluster, open, now, examination?.Describes(cluster) == true);
        await store.RecordAsync(_changes, stored.GetValueOrDefault(FindingStore.Incidents, ""), ct);
        await examinations.StepAsync(cluster, examination, ct);
        _idleAt = examinations.IsIdle && _changes.IsSettled(_problems) ? began : null;
    }
}
