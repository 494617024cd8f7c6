using MassTransit;

namespace Quorate.Hosting.Bus;

/// <summary>
/// A receive endpoint that outlives its transport: it can be restarted, and moved to a new connection.
/// </summary>
internal sealed class WatchedEndpoint : IReceiveEndpointObserver, IDisposable
{
    /// <summary>What stopping the old transport may take: it has no connection to close in good order.</summary>
    private static readonly TimeSpan StopWait = TimeSpan.FromSeconds(5);

    private readonly Func<WatchedEndpoint, HostReceiveEndpointHandle?> _connect;
    private readonly Lock _lock = new();
    private readonly TimeProvider _time;
    private readonly SemaphoreSlim _turn = new(1);
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private HostReceiveEndpointHandle? _handle;
    private long _silentSince;
    private volatile bool _isReady;
    private volatile string? _fault;
    private volatile string? _refusal;
    private volatile bool _hasFailed;
    private bool _isStopped;

    /// <param name="queue">Its name with prefix.</param>
    /// <param name="connect">Starts a transport; returns null while there is no connection.</param>
    /// <param name="time">For how long it has been silent.</param>
    public WatchedEndpoint(string queue, Func<WatchedEndpoint, HostReceiveEndpointHandle?> connect, TimeProvider time)
    {
        (Queue, _connect, _time) = (queue, connect, time);
        _silentSince = time.GetTimestamp();
        _handle = connect(this);
    }

    /// <summary>Its queue's name with prefix.</summary>
    public string Queue { get; }

    /// <summary>Ends when it consumes for the first time, by whichever transport. What that fails of meanwhile is <see cref="Fault"/>.</summary>
    public Task Ready => _ready.Task;

    /// <summary>For how long it has not consumed; null while it does.</summary>
    public TimeSpan? Silence => _isReady ? null : _time.GetElapsedTime(Volatile.Read(ref _silentSince));

    public bool IsOverdue =>
        Silence > (!_hasFailed && _handle is { Ready.IsCompleted: false } ? EndpointWatch.StartTimeMax : EndpointWatch.SilenceMax);

    /// <summary>What the transport failed of last, in its own words; null while it consumes or has not failed yet.</summary>
    public string? Fault => _isReady ? null : _refusal ?? _fault;

    /// <summary>Records that the broker closed the transport's channel.</summary>
    /// <remarks>The transport may never report this: a second declaration that waits for the same channel can hang.</remarks>
    public void Refused(string reason) => (_refusal, _hasFailed) = (reason, true);

    /// <summary>Starts a transport unless there is one. The task completes when it consumes or fails.</summary>
    public Task Attach()
    {
        lock (_lock)
        {
            if (!_isStopped && _handle is null)
            {
                Volatile.Write(ref _silentSince, _time.GetTimestamp());
                _hasFailed = false;
                _handle = _connect(this);
            }
            return _handle?.Ready ?? Task.CompletedTask;
        }
    }

    /// <summary>Drops the transport of a connection that has failed.</summary>
    public void Detach(string reason)
    {
        lock (_lock)
        {
            Volatile.Write(ref _silentSince, _time.GetTimestamp());
            (_handle, _fault, _refusal, _isReady) = (null, reason, null, false);
        }
    }

    /// <summary>Ends the transport and begins with a new one; does nothing once it was stopped.</summary>
    public async Task RestartAsync(CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            if (_isStopped)
            {
                return;
            }
            // Whether this works or not, the next attempt is a while away.
            Volatile.Write(ref _silentSince, _time.GetTimestamp());
            _hasFailed = true; // If the stop hangs, the next attempt must not wait as for a start.
            if (_handle is { } old)
            {
                try
                {
                    await EndAsync(old, cancellationToken);
                }
                catch (TimeoutException) when (_isReady)
                {
                    // It connected while it was being stopped, and consumes. The transport waits for its end then, and for nothing to end it.
                    return;
                }
                // The connection may have been replaced meanwhile.
                Interlocked.CompareExchange(ref _handle, null, old);
            }
            _ = Attach();
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Ends it.</summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            lock (_lock)
            {
                _isStopped = true;
            }
            if (_handle is { } handle)
            {
                // WaitAsync as well: the transport does not look at its token everywhere.
                await handle.StopAsync(cancellationToken).WaitAsync(cancellationToken);
            }
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>To be called after <see cref="StopAsync(CancellationToken)"/>.</summary>
    public void Dispose() => _turn.Dispose();

    /// <summary>Ends the transport behind our back, as a cancelled attempt to reconnect does; for tests.</summary>
    internal Task BreakAsync(CancellationToken cancellationToken) => _handle?.StopAsync(cancellationToken) ?? Task.CompletedTask;

    Task IReceiveEndpointObserver.Ready(ReceiveEndpointReady ready)
    {
        (_fault, _refusal) = (null, null);
        _isReady = true;
        _ready.TrySetResult();
        return Task.CompletedTask;
    }

    Task IReceiveEndpointObserver.Stopping(ReceiveEndpointStopping stopping) => FallSilentAsync();

    Task IReceiveEndpointObserver.Completed(ReceiveEndpointCompleted completed) => FallSilentAsync();

    Task IReceiveEndpointObserver.Faulted(ReceiveEndpointFaulted faulted)
    {
        (_fault, _hasFailed) = (faulted.Exception?.Message, true);
        return FallSilentAsync();
    }

    private Task FallSilentAsync()
    {
        if (_isReady)
        {
            Volatile.Write(ref _silentSince, _time.GetTimestamp());
            _isReady = false;
        }
        return Task.CompletedTask;
    }

    /// <exception cref="TimeoutException">It took too long. Told to stop once more, the transport does so at once.</exception>
    private async Task EndAsync(HostReceiveEndpointHandle handle, CancellationToken cancellationToken)
    {
        using CancellationTokenSource patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            await handle.StopAsync(patience.Token).WaitAsync(StopWait, _time, cancellationToken);
        }
        finally
        {
            await patience.CancelAsync();
        }
    }
}
