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

    /// <summary>Schedulers trust a report for at least 5 s. While all is well, reports up to this far apart keep the status fresh.</summary>
    private static readonly TimeSpan QuietIntervalMax = TimeSpan.FromSeconds(2);

    private TimeSpan _interval;
    private ArbiterSeen? _previous;

    public Task PublishAsync(FenceCheckReport? fenceCheck, CancellationToken cancellation) =>
        bus.TryPublishAsync(view.Seen(options.Replica) with { Status = Status(), FenceCheck = fenceCheck }, cancellation);

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RunAsync(stoppingToken);

    public Task RunAsync(CancellationToken stoppingToken) =>
        new PeriodicLoop(time).RunAsync(ReportAsync, token => Task.Delay(_interval, time, token), stoppingToken);

    private async Task ReportAsync(CancellationToken cancellation)
    {
        if (_interval == TimeSpan.Zero)
        {
            await view.FirstLook.WaitAsync(cancellation);
            _interval = timing.Current.Ttl / ReportsPerTtl;
        }

        // Each report is a replicated write to one queue per process, so a short lease omits every second one that has no news.
        ArbiterSeen report = view.Seen(options.Replica) with { Status = Status() };
        bool isOmitted = _interval * 2 <= QuietIntervalMax && _previous is not null && IsRoutine(_previous) && IsRoutine(report)
            && (_previous.Era, _previous.Stored?.Generation) == (report.Era, report.Stored?.Generation);
        _previous = !isOmitted && await bus.TryPublishAsync(report, cancellation) ? report : null;
    }

    private static bool IsRoutine(ArbiterSeen report) =>
        report is { IsTrusted: true, Status: { DatabaseAgeMilliseconds: not null, Extensions.Count: 0 } };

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
        where lease.IsOpen && lease.Replicas.Ids.Contains(ledger.Replica) && ledger.ExtendedAt.ContainsKey(lease.Node)
        let remaining = ledger.ExtendedAt[lease.Node] + lease.Ttl - now
        where remaining > TimeSpan.Zero
        select new LeaseExtension
        {
            Node = lease.Node,
            Voter = ledger.Replica,
            VotesNeeded = (lease.Replicas.Ids.Length / 2) + 1,
            RemainingMilliseconds = (long)remaining.TotalMilliseconds,
        };
}
