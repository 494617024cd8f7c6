using System.Collections.Concurrent;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Workflows;
using Quorate.Scheduler.Service.Evaluation;
using Quorate.Scheduler.Service.Sagas;

namespace Quorate.Scheduler.Service.Deadlines;

/// <summary>Tracks which operations are in progress on the nodes, so that their deadlines do not cause needless resends.</summary>
/// <remarks>This is only a hint. Without it an operation is resent, which is harmless; an inventory reveals a lost one.</remarks>
internal sealed class OperationProgress(
    SchedulerTiming timing, DatabaseSpeed speed, TimeProvider time, TaskCreationOptions continuations = Wakeup.OnThreadPool)
{
    /// <summary>Replicas share the inventories, so each one sees only some of them.</summary>
    private const double InventoryValiditySweeps = 2.5;

    /// <summary>A node that completed an operation this recently is probably working through a backlog.</summary>
    /// <remarks>Replicas share the results in batches, so one may see none for some seconds.</remarks>
    private static readonly TimeSpan ReportValidity = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<NodeName, long> _reportedAt = [];
    private readonly ConcurrentDictionary<NodeName, (long At, HashSet<(ServiceName, long)> Busy)> _inventories = [];

    /// <summary>Raised when this replica commits a deadline.</summary>
    public Wakeup DeadlineSet { get; } = new(time, continuations);

    /// <summary>True while results keep arriving. Many missing results are then probably queued, not lost.</summary>
    public bool IsReceivingResults => _reportedAt.Values.Any(at => time.GetElapsedTime(at) < ReportValidity);

    /// <summary>Records a committed saga.</summary>
    public void Note(ServiceSaga saga)
    {
        if (saga.Steps is [{ Input.Event: ServiceEvent.OperationEnded ended, Decision.IsChanged: true }])
        {
            _reportedAt[ended.Report.Node] = time.GetTimestamp();
        }
        if (saga.Record.Pending is not null)
        {
            DeadlineSet.Raise();
        }
    }

    /// <summary>Records a node's newest inventory.</summary>
    public void Note(NodeInventory inventory) => _inventories[inventory.Node] =
        (time.GetTimestamp(), [.. inventory.Services.Where(entry => entry.IsBusy).Select(entry => (entry.Service, entry.Epoch))]);

    /// <summary>True while a slow database explains the missing result of a first attempt. A resend would lock its row.</summary>
    public bool AwaitsSlowCommits(ServiceRecord record) =>
        speed.IsSlow && ResendPacing.AwaitsCommits(record, speed.CommitTime, time.GetUtcNow());

    /// <summary>True if the pending operation was sent, and its node is working on it or on operations queued before it.</summary>
    public bool IsInProgress(ServiceRecord record) => record.Pending is { Attempt: > 0, AwaitsFencing: false } pending
        && ((_inventories.TryGetValue(pending.Node, out (long At, HashSet<(ServiceName, long)> Busy) listed)
                && time.GetElapsedTime(listed.At) < timing.Sweep * InventoryValiditySweeps
                && listed.Busy.Contains((record.Name, record.PendingEpoch)))
            || (_reportedAt.TryGetValue(pending.Node, out long at) && time.GetElapsedTime(at) < ReportValidity
                && (time.GetUtcNow() - pending.Deadline).Duration() < ResendPacing.DelayMax));
}
