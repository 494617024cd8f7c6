using System.Diagnostics;

namespace Quorate.Hosting.Files;

/// <summary>
/// Runs the writes to a state directory in batches on a separate thread, so that callers can bound their wait for the disk.
/// </summary>
/// <remarks>
/// The queue holds at most one write per key; a newer write replaces the queued one. A failed write is retried every second until it
/// succeeds, is replaced, or the writer is closed.
/// </remarks>
/// <param name="commit">Makes a batch of completed two-step writes durable; see <see cref="WriteAsync"/>.</param>
internal sealed class DiskWriter(Action? commit = null) : IDiskWriter
{
    /// <summary>How long to wait for a write that the caller can do without.</summary>
    public static readonly TimeSpan OptionalWait = TimeSpan.FromSeconds(2);

    private const int BatchMax = 64;
    private const int ConcurrentFlushesMax = 16;
    private const int InputOutputError = 5;
    private const int NoSpace = 28;
    private const int ReadOnlyFileSystem = 30;
    private const int QuotaExceeded = 122;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly object _gate = new();
    private readonly OrderedDictionary<string, Request> _queued = [];
    private readonly Dictionary<string, Func<Action?>> _failed = [];
    private KeyValuePair<string, Request>[] _batch = [];
    private long _stepSince;
    private bool _hasThread;
    private bool _isClosed;

    /// <summary>True if the disk is full, read-only, failing or hung; false if the directory is missing or damaged.</summary>
    public static bool IsOutage(Exception failure) => failure is TimeoutException or UnauthorizedAccessException
        or IOException { HResult: InputOutputError or NoSpace or ReadOnlyFileSystem or QuotaExceeded };

    public Exception? Write(string key, Action write, TimeSpan timeout)
    {
        Request request = Enqueue(key, () =>
        {
            write();
            return null;
        });
        return request.Attempt.Task.Wait(Remaining(timeout)) ? request.Failure : TimedOut();
    }

    public async Task<Exception?> WriteAsync(string key, Func<Action?> begin, TimeSpan timeout)
    {
        Request request = Enqueue(key, begin);
        await request.Attempt.Task.WaitAsync(Remaining(timeout)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return request.Attempt.Task.IsCompleted ? request.Failure : TimedOut();
    }

    public void Queue(string key, Func<Action?> begin) => Enqueue(key, begin);

    public void Drain()
    {
        lock (_gate)
        {
            WaitUntil(() => _queued.Count == 0 && _batch.Length == 0, Remaining(OptionalWait));
        }
    }

    public bool IsWritten(string key)
    {
        lock (_gate)
        {
            return !_queued.ContainsKey(key) && !_failed.ContainsKey(key) && !Array.Exists(_batch, write => write.Key == key);
        }
    }

    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            Monitor.PulseAll(_gate);
            WaitUntil(() => !_hasThread, Remaining(OptionalWait));
        }
    }

    private static TimeoutException TimedOut() => new("the disk does not respond");

    private Request Enqueue(string key, Func<Action?> begin)
    {
        lock (_gate)
        {
            Request request = _queued[key] = _queued.GetValueOrDefault(key) ?? new Request { Begin = begin };
            request.Begin = begin;
            _failed.Remove(key);
            if (!_hasThread)
            {
                _hasThread = true;
                new Thread(Work) { IsBackground = true, Name = "disk writer" }.Start();
            }

            Monitor.PulseAll(_gate);
            return request;
        }
    }

    private TimeSpan Remaining(TimeSpan timeout)
    {
        TimeSpan hanging = Volatile.Read(ref _stepSince) is > 0 and var since ? Stopwatch.GetElapsedTime(since) : TimeSpan.Zero;
        return hanging < timeout ? timeout - hanging : TimeSpan.Zero;
    }

    private bool WaitUntil(Func<bool> condition, TimeSpan timeout)
    {
        long since = Stopwatch.GetTimestamp();
        while (!condition() && timeout - Stopwatch.GetElapsedTime(since) is { Ticks: > 0 } left)
        {
            Monitor.Wait(_gate, left);
        }

        return condition();
    }

    private void Work()
    {
        while (TakeBatch() is { Length: > 0 } batch)
        {
            foreach ((_, Request request) in batch)
            {
                request.Failure = TryStep(() => request.Complete = request.Begin());
            }

            List<Request> begun = [.. batch.Select(write => write.Value).Where(request => request.Complete is not null)];
            foreach (Request[] requests in begun.Chunk(ConcurrentFlushesMax))
            {
                TryStep(() => CompleteTogether(requests));
            }

            Exception? commitFailure = begun.Count > 0 ? TryStep(commit) : null;
            begun.ForEach(request => request.Failure ??= commitFailure);
            lock (_gate)
            {
                _batch = [];
                foreach ((string key, Request request) in batch)
                {
                    if (request.Failure is not null && !_queued.ContainsKey(key))
                    {
                        _failed[key] = request.Begin;
                    }

                    request.Attempt.SetResult();
                }

                Monitor.PulseAll(_gate);
            }
        }
    }

    /// <summary>Each <c>fsync</c> flushes the disk's cache, and the kernel merges only the flushes that wait at the same time.</summary>
    private static void CompleteTogether(Request[] requests)
    {
        // These are not pool threads, because a hung disk blocks them.
        Thread[] others = [.. requests.Skip(1).Select(request => new Thread(() => Complete(request)) { IsBackground = true })];
        Array.ForEach(others, thread => thread.Start());
        Complete(requests[0]);
        Array.ForEach(others, thread => thread.Join());

        static void Complete(Request request) => request.Failure = Try(request.Complete);
    }

    private static Exception? Try(Action? step)
    {
        try
        {
            step?.Invoke();
            return null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return failure;
        }
    }

    private Exception? TryStep(Action? step)
    {
        Volatile.Write(ref _stepSince, Stopwatch.GetTimestamp());
        Exception? failure = Try(step);
        Volatile.Write(ref _stepSince, 0);
        return failure;
    }

    /// <summary>Empty when the thread should end.</summary>
    private KeyValuePair<string, Request>[] TakeBatch()
    {
        lock (_gate)
        {
            if (!WaitUntil(() => _queued.Count > 0 || _isClosed, RetryInterval))
            {
                foreach ((string key, Func<Action?> begin) in _failed)
                {
                    _queued[key] = new Request { Begin = begin };
                }

                _failed.Clear();
            }

            _batch = [.. _queued.Take(BatchMax)];
            Array.ForEach(_batch, write => _queued.Remove(write.Key));
            _hasThread = _batch.Length > 0;
            Monitor.PulseAll(_gate);
            return _batch;
        }
    }

    private sealed class Request
    {
        public required Func<Action?> Begin { get; set; }

        public Action? Complete { get; set; }

        public Exception? Failure { get; set; }

        public TaskCompletionSource Attempt { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
