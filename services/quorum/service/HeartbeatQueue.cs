using System.Threading.Channels;
using Quorate.Hosting.Processes;
using Quorate.Quorum.Core;

namespace Quorate.Quorum.Service;

/// <summary>Collects heartbeats into batches that share a commit.</summary>
/// <remarks>
/// A batch normally waits for the one before it. On a slow database they overlap, because that wait would use up the rest of the lease.
/// They do so only while a node needs that, because the additional sessions can overload the database.
/// </remarks>
internal sealed class HeartbeatQueue(ReplicaTiming timing, ReplicaView view, TimeProvider time)
{
    public const int WaitingMax = 4_096;

    /// <summary>Each batch needs a database session.</summary>
    public const int OverlapMax = 8;

    private const int BatchMax = 256;

    private readonly Channel<PendingHeartbeat> _waiting = Channel.CreateBounded<PendingHeartbeat>(
        new BoundedChannelOptions(WaitingMax) { FullMode = BoundedChannelFullMode.Wait, SingleReader = true });

    private readonly Queue<Task> _running = [];

    /// <summary>True at the beginning of a batch if an earlier one may be in progress.</summary>
    public bool IsOverlapping => _running.Count > 0;

    public bool TryAdd(PendingHeartbeat pending) => _waiting.Writer.TryWrite(pending);

    /// <summary>Passes batches to <paramref name="store"/> until cancelled. Its calls begin one after the other.</summary>
    public async Task RunAsync(Func<List<PendingHeartbeat>, Task> store, Func<TimeSpan> gatherTime, CancellationToken cancellation)
    {
        try
        {
            while (await _waiting.Reader.WaitToReadAsync(cancellation))
            {
                using IDisposable? round = LoopWatchdog.Watch("the renewal of leases", timing.Current.Ttl * LoopWatchdog.LeasesPerRound);
                await Task.Delay(gatherTime(), TimeProvider.System, cancellation);
                _running.Enqueue(store(TakeBatch()));
                await WaitForTurnAsync(cancellation);
            }
        }
        finally
        {
            await Task.WhenAll(_running);
        }
    }

    private List<PendingHeartbeat> TakeBatch()
    {
        List<PendingHeartbeat> batch = [];
        while (batch.Count < BatchMax && _waiting.Reader.TryRead(out PendingHeartbeat? pending))
        {
            if (!pending.IsAbandoned)
            {
                batch.Add(pending);
            }
        }

        return batch;
    }

    private async Task WaitForTurnAsync(CancellationToken cancellation)
    {
        bool overlaps = view.CommitTime > timing.Current.HeartbeatInterval && view.NeedsTimelyGrants;
        if (overlaps)
        {
            await Task.Delay(timing.Current.Ttl / OverlapMax, time, cancellation);
        }

        while (_running.TryPeek(out Task? oldest) && (!overlaps || oldest.IsCompleted || _running.Count == OverlapMax))
        {
            await _running.Dequeue();
        }
    }
}
