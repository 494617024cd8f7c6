using System.Diagnostics;

namespace Quorate.Executor.Guard.Journal;

/// <summary>
/// Runs the writes to a state directory one at a time on a separate thread, so that callers can bound their wait for the disk.
/// </summary>
/// <remarks>
/// The queue holds at most one write per key; a newer write replaces the queued one. A failed write is retried every second until it
/// succeeds, is replaced, or the writer is closed. The executor compiles this file too: it does not reference the guard.
/// </remarks>
internal sealed class DiskWriter
{
    /// <summary>How long to wait for a write that the caller can do without.</summary>
    public static readonly TimeSpan OptionalWait = TimeSpan.FromSeconds(2);

    private const int InputOutputError = 5;
    private const int NoSpace = 28;
    private const int ReadOnlyFileSystem = 30;
    private const int QuotaExceeded = 122;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly object _gate = new();
    private readonly OrderedDictionary<string, Request> _queued = [];
    private readonly Dictionary<string, Action> _failed = [];
    private (string Key, long Since)? _current;
    private bool _hasThread;
    private bool _isClosed;

    /// <summary>True if the disk is full, read-only, failing or hung; false if the directory is missing or damaged.</summary>
    public static bool IsOutage(Exception failure) => failure is TimeoutException or UnauthorizedAccessException
        or IOException { HResult: InputOutputError or NoSpace or ReadOnlyFileSystem or QuotaExceeded };

    /// <summary>Queues a write and waits for its first attempt. Returns the failure, or null once it is written.</summary>
    /// <param name="key">Identifies the file.</param>
    /// <param name="write">May block, and may run more than once.</param>
    /// <param name="timeout">Reduced by the time the disk has already been hanging. The write stays queued after a timeout.</param>
    public Exception? Write(string key, Action write, TimeSpan timeout)
    {
        lock (_gate)
        {
            Request request = _queued[key] = _queued.GetValueOrDefault(key) ?? new Request { Write = write };
            request.Write = write;
            _failed.Remove(key);
            if (!_hasThread)
            {
                _hasThread = true;
                new Thread(Work) { IsBackground = true, Name = "disk writer" }.Start();
            }

            Monitor.PulseAll(_gate);
            return WaitUntil(() => request.IsDone, timeout) ? request.Failure : new TimeoutException("the disk does not respond");
        }
    }

    /// <summary>True if no write of this key is outstanding.</summary>
    public bool IsWritten(string key)
    {
        lock (_gate)
        {
            return !_queued.ContainsKey(key) && !_failed.ContainsKey(key) && _current?.Key != key;
        }
    }

    /// <summary>Stops retrying, and waits briefly for the queued writes.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            Monitor.PulseAll(_gate);
            WaitUntil(() => !_hasThread, OptionalWait);
        }
    }

    private bool WaitUntil(Func<bool> condition, TimeSpan timeout)
    {
        long since = _current?.Since ?? Stopwatch.GetTimestamp();
        while (!condition() && timeout - Stopwatch.GetElapsedTime(since) is { Ticks: > 0 } left)
        {
            Monitor.Wait(_gate, left);
        }

        return condition();
    }

    private void Work()
    {
        while (Next() is var (key, request))
        {
            try
            {
                request.Write();
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                request.Failure = failure;
            }

            lock (_gate)
            {
                if (request.Failure is not null && !_queued.ContainsKey(key))
                {
                    _failed[key] = request.Write;
                }

                request.IsDone = true;
                _current = null;
                Monitor.PulseAll(_gate);
            }
        }
    }

    private KeyValuePair<string, Request>? Next()
    {
        lock (_gate)
        {
            if (_failed.Count > 0 && !WaitUntil(() => _queued.Count > 0 || _isClosed, RetryInterval))
            {
                foreach ((string key, Action write) in _failed)
                {
                    _queued[key] = new Request { Write = write };
                }

                _failed.Clear();
            }

            if (_queued.Count == 0)
            {
                _hasThread = false;
                Monitor.PulseAll(_gate);
                return null;
            }

            KeyValuePair<string, Request> next = _queued.GetAt(0);
            _queued.RemoveAt(0);
            _current = (next.Key, Stopwatch.GetTimestamp());
            return next;
        }
    }

    private sealed class Request
    {
        public required Action Write { get; set; }

        public bool IsDone { get; set; }

        public Exception? Failure { get; set; }
    }
}
