using System.Data.Common;
using Quorate.Contracts.Views;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Database;
using Quorate.Hosting.Settings;
using Quorate.Scheduler.Core.Redundancy;
using Quorate.Scheduler.Service.Status;

namespace Quorate.Scheduler.Service.Redundancy;

/// <summary>The scheduler's own periodic checks. An engine that quorate-repair checks is left out.</summary>
internal sealed class ControlPlaneChecks(
    IDatabase database, BusProbe probe, BrokerCheck brokers, QuorumReports reports, QuorateOptions options, TimeProvider time)
{
    /// <summary>A check of the brokers logs in to each of them, so it runs in every round only while one is unreachable.</summary>
    private const int RoundsPerBrokerCheck = 6;

    private static readonly TimeSpan FirstRoundTripTimeout = TimeSpan.FromSeconds(10);

    private IReadOnlyList<ProblemView> _brokers = [];
    private long _round;

    /// <summary>The hosts of the connection string; empty for SQLite.</summary>
    public IReadOnlyList<string> DatabaseHosts => (database as PostgresDatabase)?.Hosts ?? [];

    /// <summary>The last result of <see cref="OfBrokersAsync"/>.</summary>
    public IReadOnlyList<ProblemView> BrokerProblems => _brokers;

    /// <summary>The outage of the bus, if there is one now.</summary>
    public IReadOnlyList<ProblemView> OfBus() => probe.IsAlive || (probe.SinceRoundTrip is null && reports.Now < FirstRoundTripTimeout)
        ? []
        : [Observations.BusOutage(options.Replica)];

    public IEnumerable<ProblemView> OfClock() => Observations.OfClock(options.Replica, (time as DatabaseClock)?.Offset ?? TimeSpan.Zero);

    /// <summary>Adds the state of the server's quorum replica to its report.</summary>
    public ServerReport? Complete(ServerReport? report) => report is not null && reports.IsComplete && probe.IsAlive
        ? report with { Problems = [.. report.Problems, .. Observations.OfQuorumReplica(report.Server, reports.ReplicasAtLastReport())] }
        : report;

    /// <summary>Call once per round.</summary>
    public async Task<IReadOnlyList<ProblemView>> OfBrokersAsync(ServerReport? report)
    {
        if (!IsOwnTask(report, Problems.Broker) || options.BusNodes.Length == 0)
        {
            _brokers = [];
        }
        else if (_round++ % RoundsPerBrokerCheck == 0 || _brokers.Count > 0)
        {
            _brokers = [.. Observations.OfBrokers(await brokers.ReadAsync())];
        }

        return _brokers;
    }

    /// <summary>Missing standbys, and during an outage of the bus the nodes that were lost.</summary>
    public async Task<IReadOnlyList<ProblemView>> InDatabaseAsync(DbConnection connection, ServerReport? report, CancellationToken ct) =>
    [
        .. IsOwnTask(report, Problems.Database) && DatabaseHosts.Count > 1
            ? Observations.OfStandbys(DatabaseHosts, await DatabaseFacts.StandbysAsync(connection, ct))
            : [],
        .. OfBus() is [] ? [] : await DatabaseFacts.UnpublishedLossesAsync(connection, ct),
    ];

    private static bool IsOwnTask(ServerReport? report, string engine) =>
        report is null || (report.Servers.Count > 0 && !report.Engines.Contains(engine));
}
