using Quorate.Executor.Core.Leases;
using Quorate.Hosting.Timing;
using Quorate.Model.Failsafe;

namespace Quorate.Executor.Service.Leases;

/// <summary>Saves changes of a node's replica set, and logs when failsafe becomes available, begins and ends (rule S15).</summary>
internal sealed class FailsafeTracker(LeaseKeeper lease, IFailsafeFile file, BootClock clock, ILogger logger)
{
    private const int CalmTtls = 5;

    private readonly Lock _gate = new();
    private Task _saving = Task.CompletedTask;
    private ReplicaSet? _logged;
    private long? _firstGrant;
    private bool _isActive;

    /// <summary>Null once the end is logged. That is delayed, because a slow database ends failsafe with every commit.</summary>
    private long? _lastActiveAt;
    private bool _hasRelapsed;

    /// <summary>To be called before the first heartbeat.</summary>
    public void Restore()
    {
        FailsafeReplicas restored = FailsafeReplicas.Restore(file.Read());
        lease.ChangeFailsafe(_ => restored);
    }

    /// <summary>Begins the next write, if one is due and none is in progress.</summary>
    /// <param name="proposed">Called when a new set is ready to be named in a heartbeat.</param>
    /// <param name="cancellation">Ends the wait for the disk.</param>
    public Task SaveAsync(Action proposed, CancellationToken cancellation) =>
        _saving.IsCompleted && lease.Current.Failsafe.ToSave is { } promise
            ? _saving = WriteAsync(promise, proposed, cancellation)
            : Task.CompletedTask;

    /// <summary>Logs what the last response changed.</summary>
    /// <returns>True when a grant has just ended failsafe.</returns>
    public bool Review()
    {
        lock (_gate)
        {
            (LeaseState state, long now, bool wasActive) = (lease.Current, clock.Now, _isActive);
            LogReplicas(state);
            _isActive = state.IsValidAt(now) ? state.IsInFailsafeAt(now) : wasActive;
            if (_isActive)
            {
                if (_lastActiveAt is null)
                {
                    logger.FailsafeActive();
                }

                _hasRelapsed = _lastActiveAt is not null && (_hasRelapsed || !wasActive);
                _lastActiveAt = now;
            }
            else if (state.IsValidAt(now) && now - _lastActiveAt >= state.Ttl.TotalMilliseconds * (_hasRelapsed ? CalmTtls : 1))
            {
                _lastActiveAt = null;
                logger.FailsafeEnded();
            }

            return wasActive && !_isActive;
        }
    }

    private void LogReplicas(LeaseState state)
    {
        _firstGrant ??= state.NewestGrant > 0 ? state.NewestGrant : null;
        ReplicaSet? known = state.Failsafe.Promise switch
        {
            { IsConfirmed: true } or { Current.IsEmpty: true } => state.Failsafe.Promise.Current,
            null when state.NewestGrant - _firstGrant > state.Ttl.TotalMilliseconds => default(ReplicaSet),
            _ => _logged,
        };
        if (known is { IsEmpty: false } replicas && known != _logged)
        {
            logger.FailsafeAvailable(replicas);
        }
        else if (known != _logged)
        {
            logger.FailsafeUnavailable();
        }

        _logged = known;
    }

    private async Task WriteAsync(FailsafePromise promise, Action proposed, CancellationToken cancellation)
    {
        try
        {
            if (await file.TryWriteAsync(promise).WaitAsync(cancellation))
            {
                lease.ChangeFailsafe(replicas => replicas.WithSaved(promise));
                if (!promise.IsConfirmed)
                {
                    proposed();
                }
            }
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // The session is ending.
        }
    }
}
