using System.Diagnostics;

namespace Quorate.Hosting.Bus;

/// <summary>Collects the messages of a burst, and commits them one batch after another. Outside a burst no message waits.</summary>
/// <param name="commit">Returns false if the batch was not committed.</param>
/// <param name="time">The clock.</param>
internal sealed class MessageBatches<T>(Func<IReadOnlyList<T>, CancellationToken, Task<bool>> commit, TimeProvider time)
{
    /// <summary>A message belongs to a burst if this many others arrived within <see cref="BurstTime"/> before it.</summary>
    public const int BurstMin = 4;

    public static readonly TimeSpan BurstTime = TimeSpan.FromMilliseconds(100);

    /// <summary>How long a batch accepts messages. The queue's concurrency bounds its size.</summary>
    public static readonly TimeSpan CollectTime = TimeSpan.FromMilliseconds(40);

    private readonly Lock _lock = new();
    private readonly Queue<long> _arrivals = [];
    private List<T>? _open;
    private ActivityTraceId _trace;
    private Task<bool> _last = Task.FromResult(false);

    /// <param name="message">What to commit.</param>
    /// <param name="cancellationToken">Cancels the batch that this message opens.</param>
    /// <param name="isBusy">Other messages are still being consumed, which counts as a burst however slowly they arrived.</param>
    /// <returns>True once the message is committed; false if the caller must consume it by itself.</returns>
    public Task<bool> TryCommitAsync(T message, CancellationToken cancellationToken, bool isBusy = false)
    {
        ActivityTraceId trace = Activity.Current is { Recorded: true } span ? span.TraceId : default;
        lock (_lock)
        {
            _arrivals.Enqueue(time.GetTimestamp());
            bool isBurst = _arrivals.Count > BurstMin && time.GetElapsedTime(_arrivals.Dequeue()) < BurstTime;
            if (_open is null && (isBurst || isBusy || !_last.IsCompleted))
            {
                (_open, _trace) = ([message], trace);
                return _last = CommitAsync(_open, _last, cancellationToken);
            }
            // A batch continues the trace of its first message.
            if (_open is null || _trace != trace)
            {
                return Task.FromResult(false);
            }
            _open.Add(message);
            return _last;
        }
    }

    private async Task<bool> CommitAsync(List<T> batch, Task previous, CancellationToken cancellationToken)
    {
        await Task.WhenAll(previous, Task.Delay(CollectTime, time, CancellationToken.None))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        lock (_lock)
        {
            _open = null;
        }
        return await commit(batch, cancellationToken);
    }
}
