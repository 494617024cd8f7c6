using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Settings;
using Quorate.Hosting.Timing;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Failsafe;
using Quorate.Quorum.Service.Failsafe;

namespace Quorate.Quorum.Service;

/// <summary>Publishes the database position for the other replicas (rule S14), and this replica's condition for status views.</summary>
internal sealed class ReplicaReporter(
    ReplicaTiming timing, QuorateOptions options, ReplicaView view, FailsafeKeeper failsafe, IBusSender bus, TimeProvider time)
    : BackgroundService
{
    private const int ReportsPerTtl = 3;

    /// <summary>Schedulers trust a report for at least 5 s. While all is well, reports are up to this far apart.</summary>
    private static readonly TimeSpan QuietIntervalMax = TimeSpan.FromSeconds(3);

    /// <summary>The status is fresh for as long after the reading that a report confirms. The next is due when that is this old.</summary>
    private static readonly TimeSpan ReadingAgeMax = TimeSpan.FromSeconds(3.5);

    private static readonly TimeSpan TimerResolution = TimeSpan.FromMilliseconds(10);

    private TimeSpan _interval;
    private ArbiterSeen? _previous;
    private long _previousAt;

    /// <summary>The time until a report without news is due.</summary>
    private TimeSpan QuietLeft => _previous?.Status?.DatabaseAgeMilliseconds is not { } age ? TimeSpan.Zero
        : new[] { QuietIntervalMax, timing.Current.Ttl, ReadingAgeMax - TimeSpan.FromMilliseconds(age) }.Min()
            - time.GetElapsedTime(_previousAt);

    public Task PublishAsync(FenceCheckReport? fenceCheck, CancellationToken cancellation) =>
        bus.TryPublishAsync(view.Seen(options.Replica) with { Status = Status(), FenceCheck = fenceCheck }, cancellation);

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RunAsync(stoppingToken);

    public Task RunAsync(CancellationToken stoppingToken) =>
        new PeriodicLoop(time).RunAsync(ReportAsync, PauseAsync, stoppingToken);

    private async Task ReportAsync(CancellationToken cancellation)
    {
        if (_interval == TimeSpan.Zero)
        {
            await view.FirstLook.WaitAsync(cancellation);
            _interval = timing.Current.Ttl / ReportsPerTtl;
        }

        // Each report is delivered to every replica and scheduler, so a short lease omits most of those that have no news.
        ArbiterSeen report = view.Seen(options.Replica) with { Status = Status() };
        if (_previous is null || !IsRoutine(_previous) || !IsRoutine(report) || QuietLeft <= TimerResolution
            || (_previous.Era, _previous.Stored?.Generation) != (report.Era, report.Stored?.Generation))
        {
            _previousAt = time.GetTimestamp();
            _previous = await bus.TryPublishAsync(report, cancellation) ? report : null;
        }
    }

    private Task PauseAsync(CancellationToken cancellation) =>
        Task.Delay(QuietLeft is var left && left > TimerResolution && left < _interval ? left : _interval, time, cancellation);

    private static bool IsRoutine(ArbiterSeen report) =>
        report is { IsTrusted: true, IsTooSlowForLeases: false, Status: { DatabaseAgeMilliseconds: not null, Extensions.Count: 0 } };

    private ReplicaStatus Status()
    {
        return new ReplicaStatus
        {
            TtlMilliseconds = (long)timing.Current.Ttl.TotalMilliseconds,
            DatabaseAgeMilliseconds = (long?)view.DatabaseAge(time, timing.Current.BeatGap)?.TotalMilliseconds,
            Extensions = [.. Extensions(failsafe.Ledger, time.GetElapsedTime(failsafe.Begun))],
        };
    }

    private static IEnumerable<LeaseExtension> Extensions(FailsafeLedger ledger, TimeSpan now) =>
        from lease in ledger.Leases
        where lease.IsOpen && lease.Replicas.Ids.Contains(ledger.Replica) && ledger.BridgedAt.ContainsKey(lease.Node)
        let remaining = ledger.BridgedAt[lease.Node] + lease.Ttl - now
        where remaining > TimeSpan.Zero
        select new LeaseExtension
        {
            Node = lease.Node,
            Voter = ledger.Replica,
            VotesNeeded = (lease.Replicas.Ids.Length / 2) + 1,
            RemainingMilliseconds = (long)remaining.TotalMilliseconds,
        };
}
