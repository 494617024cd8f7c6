using System.Data.Common;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Database;
using Quorate.Hosting.Settings;
using Quorate.Hosting.Telemetry;
using Quorate.Scheduler.Core.Findings;
using Quorate.Scheduler.Core.Redundancy;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Findings;
using Quorate.Scheduler.Service.Redundancy;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Status;

/// <summary>The cluster with its control plane. Without the database it returns the last known state, if there is one.</summary>
internal sealed class StatusQuery(
    IDatabase database, LastKnownState lastKnown, ConfirmationStore confirmations, QuorumReports reports, BrokerCheck brokers,
    RedundancyMonitor monitor, ControlPlaneChecks checks, IEnumerable<IDegradation> health, ConfigurationHolder configuration,
    QuorateOptions options, TimeProvider time)
{
    /// <summary>Below the command line's 10 s timeout, so that a hung database still leaves time for a response.</summary>
    private static readonly TimeSpan DatabaseTimeout = TimeSpan.FromSeconds(5);

    public Task<ClusterView> ReadAsync(CancellationToken ct) => ReadAsync(checksBrokers: true, ct);

    public async Task<DoctorView> FindingsAsync(CancellationToken ct) => Severity.Summarize((await ReadAsync(ct)).Findings ?? []);

    /// <summary>The part of the status that comes from memory, in a form that shows a change.</summary>
    public IEnumerable<string> Conditions() =>
    [
        .. reports.Replicas().Select(replica => $"{replica.Name} {replica.State}"),
        .. reports.ExtendedNodes().Select(node => node.Value),
        .. monitor.Current.All().Select(problem => $"{Problems.KeyOf(problem)} {problem.Severity}"),
        .. health.SelectMany(part => part.Degradations),
    ];

    /// <summary>A check of the brokers logs in to each. Without one, their problems are those of the last periodic check.</summary>
    public async Task<ClusterView> ReadAsync(bool checksBrokers, CancellationToken ct)
    {
        Task<IReadOnlyList<ComponentView>> brokerCheck =
            checksBrokers ? brokers.ReadAsync() : Task.FromResult<IReadOnlyList<ComponentView>>([]);
        Stored stored = await ReadOrRecallAsync(ct);
        IReadOnlyList<ComponentView> replicas = [.. reports.Replicas().Where(replica => !monitor.Current.IsOfRemovedMachine(replica))];
        IReadOnlyList<NodeName> extended = reports.ExtendedNodes();
        // A replica whose reports do not arrive may still extend leases over HTTP.
        bool isFailsafeKnown = stored.Cluster.Freshness == Freshness.Fresh
            || (replicas.Count > 0 && replicas.All(replica => replica.State != ComponentState.Unknown));
        IReadOnlyList<string> hosts = checks.DatabaseHosts;
        ComponentView[] ports =
            [.. (await brokerCheck).Where(port => port.State == ComponentState.Up || !monitor.Current.IsVacantBroker(port.Name))];
        ReportHistory redundancy = monitor.With((checksBrokers ? Observations.OfBrokers(ports) : checks.BrokerProblems)
            .Concat(stored.Standbys is { } standbys ? Observations.OfStandbys(hosts, standbys) : []), stored.Reports);
        bool areReplicasKnown = reports.IsComplete && stored.Cluster.Freshness == Freshness.Fresh;
        ControlPlaneView plane = new()
        {
            QuorumReplicas = replicas,
            Schedulers = [.. stored.Schedulers.Where(scheduler => !redundancy.IsOfRemovedMachine(scheduler))
                .Prepend(new ComponentView { Name = options.Replica, State = ComponentState.Up })
                .DistinctBy(scheduler => scheduler.Name).OrderBy(scheduler => scheduler.Name, StringComparer.Ordinal)],
            Database = DatabaseView(stored),
            Brokers = options.BusNodesAreProxies ? redundancy.BehindProxies(ports) : ports,
            Failsafe = extended.Count > 0 ? "active" : isFailsafeKnown ? "inactive" : "unknown",
            FailsafeNodes = extended,
            Servers = redundancy.Servers(
                stored.Cluster.Nodes.Where(node => node.State is NodeState.Lost or NodeState.Fenced).Select(node => node.Name.Value),
                hasDatabase: stored.Failure is null) is [_, ..] servers ? servers : null,
            IsPair = redundancy.IsPair() ? true : null,
            Witness = redundancy.Witness(),
            ActiveBroker = redundancy.ActiveBroker(),
            DatabaseHosts = hosts.Count > 1 ? hosts : null,
            StreamingStandbys = stored.Standbys?.Count(standby => standby.IsStreaming),
        };
        List<WarningView> warnings =
        [
            .. ControlPlaneWarnings.Outages(stored.Cluster, plane),
            .. redundancy.All().Select(Problems.AsWarning).DistinctBy(warning => warning.Text),
            .. areReplicasKnown && plane.Servers is null ? ControlPlaneWarnings.LastReplicas(plane) : [],
            .. stored.Cluster.Warnings ?? [],
            .. health.SelectMany(part => part.Degradations).Select(reason =>
                new WarningView { Kind = "health", Subject = options.Replica, Text = $"Scheduler {options.Replica}: {reason}" }),

            // The servers of a pair report what they lack.
            .. plane.IsPair == true ? [] : ControlPlaneWarnings.SinglePoints(plane, stored.Standbys?.Count, areReplicasKnown),
        ];
        ClusterView cluster = stored.Cluster with
        {
            ControlPlane = plane,
            Warnings = warnings.Count > 0 ? warnings : null,
            OverdueWork = PlannedWork.Overdue(stored.PlannedSince ?? [], time.GetUtcNow()),
        };
        FindingView[] findings = ClusterFindings.Of(configuration.Current, cluster, stored.Examination?.FindingsIn(cluster) ?? []);
        return cluster with { Findings = Array.FindAll(findings, finding => finding.Severity != Severity.Ok) };
    }

    private ComponentView DatabaseView(Stored stored)
    {
        string standbys = stored.Standbys?.Count == 1 ? "1 standby" : $"{stored.Standbys?.Count} standbys";
        (string state, string detail) = stored.Failure is { } failure ? (ComponentState.Unreachable, failure)
            : reports.AllLackDatabase ? (ComponentState.Degraded, $"no quorum replica can commit; {standbys}")
            : (ComponentState.Up, standbys);
        return new ComponentView { Name = database.Dialect.Name, State = state, Detail = detail };
    }

    private async Task<Stored> ReadOrRecallAsync(CancellationToken ct)
    {
        try
        {
            // A read that times out here ends later, at the database client's own timeout.
            return await ReadDatabaseAsync(ct).WaitAsync(DatabaseTimeout, time, ct);
        }
        catch (Exception failure)
            when (failure is DbException or TimeoutException or DatabaseForgetsException && lastKnown.View is { } last)
        {
            return new Stored(last, [], Standbys: null, failure.Message.ReplaceLineEndings(" "));
        }
    }

    private async Task<Stored> ReadDatabaseAsync(CancellationToken ct)
    {
        ClusterView cluster = await lastKnown.ReadAsync(ct);
        await using DbConnection connection = await database.OpenAsync(ct);
        IReadOnlyList<(string, bool)> standbys = database.Dialect.IsPostgreSql ? await DatabaseFacts.StandbysAsync(connection, ct) : [];
        return new Stored(cluster, await confirmations.ReadSchedulersAsync(connection, ct), standbys, Failure: null)
        {
            Examination = SchedulerJson.TryParse<Examination>(await FindingStore.ReadAsync(connection, FindingStore.Examined, ct)),
            PlannedSince = SchedulerJson.TryParse<Dictionary<string, DateTimeOffset>>(
                await FindingStore.ReadAsync(connection, FindingStore.Planned, ct)),
            Reports = await ReportStore.ReadAsync(connection, ct),
        };
    }

    private sealed record Stored(
        ClusterView Cluster, IReadOnlyList<ComponentView> Schedulers, IReadOnlyList<(string Name, bool IsStreaming)>? Standbys,
        string? Failure)
    {
        public Examination? Examination { get; init; }

        public Dictionary<string, DateTimeOffset>? PlannedSince { get; init; }

        public SchedulerReport[] Reports { get; init; } = [];
    }
}
