using System.Data.Common;
using System.Text.Json;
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

namespace Quorate.Quorum.Service.Pair;

/// <summary>Stores the incarnation that quorate-pair has switched off as fenced, as soon as the database commits again.</summary>
internal sealed class PairFenceRecorder(
    IQuorumStore store, ActiveConfiguration configuration, ReplicaView view, QuorateOptions options, TimeProvider time,
    Generations generations, ILogger<PairFenceRecorder> logger) : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private readonly OutageLog _outage = new(logger, "Recording the peer's fence", time);
    private DateTime _recordedWriteTime;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        new PeriodicLoop(time).RunAsync(RecordIfChangedAsync, token => Task.Delay(Interval, time, token), stoppingToken);

    public async Task<bool> TryRecordAsync(Func<PairFence> read, CancellationToken cancellation)
    {
        try
        {
            PairFence fence = read();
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
            _outage.Failed(failure).PairFenceNotRecorded(failure.Message);
            return false;
        }
    }

    private async Task RecordIfChangedAsync(CancellationToken cancellation)
    {
        if (new FileInfo(options.PairFenceFile) is { Exists: true, LastWriteTimeUtc: var written } && written != _recordedWriteTime
            && await TryRecordAsync(ReadFile, cancellation))
        {
            _recordedWriteTime = written;
        }
    }

    private PairFence ReadFile() =>
        JsonSerializer.Deserialize<PairFence>(File.ReadAllText(options.PairFenceFile)) ?? throw new JsonException("the file is empty");

    private async Task<bool> RecordAsync(IQuorumTransaction work, PairFence fence)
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

        if (fence.IsDiscarded || lease is not { HasEnded: false })
        {
            return false;
        }

        await work.Leases.ChangeStateAsync(lease, lease.Become(LeaseState.Fenced, time.GetUtcNow(), $"fenced by {fence.Reason}"));
        foreach (FenceAttempted attempt in fence.Attempts)
        {
            await work.Fences.RecordAsync(attempt, position: 0);
            await work.PublishAsync(attempt, fence.Node.Value);
        }

        await work.RaiseAsync(CatalogueMessage.NodeFenced, fence.Node, fence.Node.Value, fence.Reason);
        await generations.AdvanceAfterFenceAsync(work, state, fence.Node, evidence);
        return true;
    }
}
