using System.Data.Common;
using System.Text.Json;
using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Hosting.Database;
using Quorate.Hosting.Logging;
using Quorate.Hosting.Settings;
using Quorate.Hosting.Timing;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Service.Configuration;
using Quorate.Quorum.Service.Fencing;
using Quorate.Quorum.Service.Peers;
using Quorate.Quorum.Service.Store;

namespace Quorate.Quorum.Service.Takeovers;

/// <summary>Stores the fences that quorate-pair or a vote has completed, as soon as the database commits again.</summary>
internal sealed class FenceRecorder(
    IQuorumStore store, ActiveConfiguration configuration, ReplicaView view, QuorateOptions options, TimeProvider time,
    Generations generations, EndedIncarnations ends, FencingWorker worker, ILogger<FenceRecorder> logger) : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private readonly OutageLog _outage = new(logger, "Recording a fence", time);
    private readonly Dictionary<NodeName, (Incarnation, int Attempts)> _recorded = [];
    private DateTime _recordedWriteTime;
    private Task _changed = Task.CompletedTask;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => options.PairFenceFile.Length > 0
        ? new PeriodicLoop(time).RunAsync(RecordIfChangedAsync, token => Task.Delay(Interval, time, token), stoppingToken)
        : RecordVotedAsync(stoppingToken);

    public Task RecordVotedAsync(CancellationToken stoppingToken) => new PeriodicLoop(time).RunAsync(
        async token =>
        {
            _changed = ends.Changed.Next;
            if (Unrecorded() is [var fence, ..] && await TryRecordAsync(() => fence, token))
            {
                _recorded[fence.Node] = VersionOf(fence);
            }
        },
        token => Unrecorded().Length > 0 ? Task.Delay(Interval, time, token) : _changed.WaitAsync(token), stoppingToken);

    public async Task<bool> TryRecordAsync(Func<CompletedFence> read, CancellationToken cancellation)
    {
        try
        {
            CompletedFence fence = read();
            ends.Add(fence);
            if (await store.RunAsync(work => RecordAsync(work, fence), cancellation))
            {
                logger.NodeFenced(fence.Node.Value, fence.Reason);
                view.Kick();
            }

            _outage.Succeeded();
            return true;
        }
        catch (Exception failure) when (failure is DbException or TimeoutException or DatabaseForgetsException or IOException
            or UnauthorizedAccessException or JsonException or OperationCanceledException)
        {
            _outage.Failed(failure).FenceNotRecorded(failure.Message);
            return false;
        }
    }

    private static (Incarnation, int Attempts) VersionOf(CompletedFence fence) => (fence.Incarnation, fence.Attempts.Count);

    /// <summary>An earlier copy of the fence may have been stored with a claim, on which its fencer will not work any more.</summary>
    private static async Task EndClaimAsync(IQuorumTransaction work, CompletedFence fence)
    {
        if (fence is { AttemptsOfProof: { } stored, Attempts: [.., var last] }
            && (await work.Fences.ReadOpenAsync()).FirstOrDefault(row => row.State == FenceState.Running
                && (row.Node, row.Incarnation, row.Replica) == (fence.Node, fence.Incarnation, last.Replica)) is { } claim
            && await work.Fences.EndAsync(claim, FenceState.Done))
        {
            await RecordAttemptsAsync(work, fence, fence.Attempts.Skip(stored));
            await RaiseIfOffAsync(work, fence);
        }
    }

    private static async Task RecordAttemptsAsync(IQuorumTransaction work, CompletedFence fence, IEnumerable<FenceAttempted> attempts)
    {
        foreach (FenceAttempted attempt in attempts)
        {
            await work.Fences.RecordAsync(attempt, position: 0);
            await work.PublishAsync(attempt, fence.Node.Value);
            if (fence.IsVoted && attempt.Outcome is "failed" or "timedOut" or "unstartable")
            {
                string text = $"method {attempt.Method}, device {attempt.Device}, {attempt.Action}: failed ({attempt.Detail})";
                await work.RaiseAsync(CatalogueMessage.FenceDeviceFailed, fence.Node, fence.Node.Value, text);
            }
        }
    }

    private static Task RaiseIfOffAsync(IQuorumTransaction work, CompletedFence fence) => fence.StaysOff is { } reason
        ? work.RaiseAsync(CatalogueMessage.NodeStaysOff, fence.Node, fence.Node.Value, reason) : Task.CompletedTask;

    private async Task RecordIfChangedAsync(CancellationToken cancellation)
    {
        if (new FileInfo(options.PairFenceFile) is { Exists: true, LastWriteTimeUtc: var written } && written != _recordedWriteTime
            && await TryRecordAsync(ReadFile, cancellation))
        {
            _recordedWriteTime = written;
        }
    }

    /// <summary>Also a fence whose node has rejoined first, and one that a restored database has lost.</summary>
    private CompletedFence[] Unrecorded() =>
        [.. ends.Voted.Where(fence => _recorded.GetValueOrDefault(fence.Node) != VersionOf(fence)).Union(ends.Unstored)];

    private CompletedFence ReadFile() =>
        JsonSerializer.Deserialize(File.ReadAllText(options.PairFenceFile), PairFenceJson.Default.CompletedFence)
        ?? throw new JsonException("the file is empty");

    private async Task<bool> RecordAsync(IQuorumTransaction work, CompletedFence fence)
    {
        StateRow state = await work.Leases.ReadStateAsync(forUpdate: true);
        FenceEvidence? evidence = null;
        LeaseRow? lease = await work.Leases.FindAsync(fence.Node, fence.Incarnation);
        if (fence.IsDiscarded || lease is { HasEnded: false })
        {
            bool isDrill = (await work.Fences.ReadOpenAsync())
                .Any(row => row.IsDrill && (row.Node, row.Incarnation) == (fence.Node, fence.Incarnation));
            evidence = await OffReportReview.OpenAsync(
                work, configuration.Current.FindNode(fence.Node), lease, fence.PowerDevices ?? [],
                fence.IsDiscarded ? OffOccasion.DiscardedFence : isDrill ? OffOccasion.Drill : OffOccasion.Fence,
                fence.At ?? time.GetUtcNow(), view.Highest);
        }

        // After a long outage, the node's next incarnation can report the end first.
        if (fence.IsDiscarded || lease is null || (lease.HasEnded && !(fence.IsVoted && lease.State == LeaseState.Left)))
        {
            await EndClaimAsync(work, fence);
            return false;
        }

        await work.Leases.ChangeStateAsync(
            lease, lease.Become(LeaseState.Fenced, fence.At ?? time.GetUtcNow(), $"fenced by {fence.Reason}"));
        await RecordAttemptsAsync(work, fence, fence.Attempts);
        await work.RaiseAsync(CatalogueMessage.NodeFenced, fence.Node, fence.Node.Value, fence.Reason);
        await RaiseIfOffAsync(work, fence);
        if (fence is { SwitchedOff: [_, ..] off, Attempts: [.., var last] } && !lease.HasEnded)
        {
            await worker.ClaimForAsync(work.Fences, new(fence.Node, fence.Incarnation, null, 1, fence.Reason), last.Replica, [.. off]);
        }

        await (lease.HasEnded ? Task.CompletedTask : generations.AdvanceAfterFenceAsync(work, state, fence.Node, evidence, fence));
        return true;
    }
}
