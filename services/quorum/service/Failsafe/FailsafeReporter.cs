using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Hosting.Telemetry;
using Quorate.Model.Configuration;
using Quorate.Model.Failsafe;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Failsafe;
using Quorate.Quorum.Core.Witnesses;
using Quorate.Quorum.Service.Store;
using Quorate.Quorum.Service.Witnesses;

namespace Quorate.Quorum.Service.Failsafe;

/// <summary>At each tick, stores the failsafe reports of this replica and the witness, and reads the others (rule S15).</summary>
internal sealed class FailsafeReporter(FailsafeKeeper keeper, WitnessLink witness, ReplicaTiming timing, ILogger<FailsafeReporter> logger)
    : IDegradation
{
    private ImmutableSortedDictionary<NodeName, ReplicaSet> _overdue = ImmutableSortedDictionary<NodeName, ReplicaSet>.Empty;

    /// <summary><see cref="Reading.MissingReports"/> of the newest reading.</summary>
    public ImmutableSortedDictionary<NodeName, ReplicaSet> Missing { get; private set; } =
        ImmutableSortedDictionary<NodeName, ReplicaSet>.Empty;

    /// <summary>The timestamp from which the instants of a reading must count.</summary>
    public long Begun => keeper.Begun;

    /// <inheritdoc cref="FailsafeLedger.Leases"/>
    public ImmutableArray<KnownLease> Leases => keeper.Ledger.Leases;

    /// <inheritdoc/>
    public IReadOnlyList<string> Degradations =>
        [.. _overdue.Select(pair => $"the takeover from node {pair.Key} waits for failsafe reports from quorum replicas {pair.Value}")];

    /// <inheritdoc cref="FailsafeLedger.NextReportAt"/>
    public TimeSpan? NextReportAt(TimeSpan now) => keeper.Ledger.NextReportAt(now);

    /// <summary>Closes leases, stores the reports that are due, and returns the reading with the failsafe facts added.</summary>
    public async Task<Reading> ObserveAsync(Reading reading, int era, ClusterConfiguration configuration, IQuorumConnection connection)
    {
        FailsafeLedger ledger = keeper.Take(reading);
        WitnessStanding standing = witness.Observe(reading, ledger, configuration);
        List<FailsafeReport> reports = [];
        if (FailsafeLedger.NeedsReports(reading))
        {
            reports.AddRange(await connection.ReadReportsAsync());
            ImmutableArray<FailsafeReport> due = ledger.FindDueReports(reading, reports, era).AddRange(standing.FindReports(reports));
            foreach (FailsafeReport report in due)
            {
                await connection.AddReportAsync(report);
            }

            // The reports of all replicas are due together, and the last one to store its report must see the others.
            reports = due.IsEmpty ? reports : [.. await connection.ReadReportsAsync()];
        }

        Reading annotated = ledger.Annotate(reading, reports, era);
        Missing = annotated.MissingReports;
        return standing.Annotate(annotated, timing.Longest.BusGrace);
    }

    /// <summary>Logs, once, each takeover that only missing reports delay.</summary>
    public void WarnOfOverdue(Watch watch, Reading reading, ClusterConfiguration configuration)
    {
        ImmutableSortedDictionary<NodeName, ReplicaSet> overdue = TimeFencing
            .FindAwaitingReports(watch, reading, configuration, timing.Current)
            .ToImmutableSortedDictionary(node => node, node => reading.MissingReports[node]);
        foreach ((NodeName node, ReplicaSet replicas) in overdue.Except(_overdue))
        {
            logger.TakeoverAwaitsReports(node, replicas);
        }

        _overdue = overdue;
    }
}
