using System.Collections.Immutable;
using Quorate.Contracts.V1;

namespace Quorate.Scheduler.Service.Evaluation;

/// <summary>How fast the database commits, according to the recent reports of the quorum replicas. The best report counts.</summary>
internal sealed class DatabaseSpeed(SchedulerTiming timing, TimeProvider time)
{
    private const int ValiditySweeps = 2;
    private const int ReplicasMax = 32;

    private static readonly TimeSpan SlowCommit = TimeSpan.FromMilliseconds(200);

    private ImmutableList<(ArbiterSeen Report, long At)> _reports = [];

    public TimeSpan CommitTime => TimeSpan.FromMilliseconds(Current.Min(report => (long?)report.CommitMilliseconds) ?? 0);

    public bool IsSlow => CommitTime >= SlowCommit;

    /// <summary>The holder of the evaluation lock waits for a commit, so on a slow database a longer wait is no fault.</summary>
    public TimeSpan LockPatience => IsSlow ? SchedulerTiming.LockPatienceMax : timing.LockPatience;

    /// <summary>True while grants expire before they reach the nodes, and a node needs one for a start (rule S15).</summary>
    public bool IsTooSlowForStarts =>
        Current is [_, ..] reports && reports.TrueForAll(report => report is { IsTooSlowForLeases: true, AllNodesStartOnExtension: false });

    private List<ArbiterSeen> Current =>
        [.. _reports.Where(entry => time.GetElapsedTime(entry.At) < timing.Sweep * ValiditySweeps).Select(entry => entry.Report)];

    public void Note(ArbiterSeen report) => ImmutableInterlocked.Update(ref _reports, reports =>
        [.. reports.Where(entry => entry.Report.Replica != report.Replica).TakeLast(ReplicasMax - 1), (report, time.GetTimestamp())]);
}
