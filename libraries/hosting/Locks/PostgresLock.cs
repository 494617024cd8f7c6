using Dapper;
using Quorate.Hosting.Database;

namespace Quorate.Hosting.Locks;

/// <summary>One advisory lock by name.</summary>
internal sealed class PostgresLock(string name, PostgresPool sessions, LockTokens tokens, TimeProvider time) : IDistributedLock
{
    /// <inheritdoc/>
    public string Name => name;

    /// <summary>The token's commit does not wait. A crash can then repeat a token, which only a unit of work can detect.</summary>
    public bool SkipsFlush { get; set; }

    /// <inheritdoc/>
    public async ValueTask<IDistributedSynchronizationHandle?> TryAcquireAsync(
        TimeSpan timeout = default, CancellationToken cancellationToken = default)
    {
        await tokens.PrepareAsync(cancellationToken);
        PostgresLockSession session = await PostgresLockSession.OpenAsync(sessions, cancellationToken);
        bool isHanded = false;
        try
        {
            if (!await session.TryAcquireAsync(name, timeout, cancellationToken))
            {
                return null;
            }
            // After the lock is held, on its own session, committed before anybody sees the handle: a later holder's token is larger.
            long token = await tokens.RaiseAsync(session.Connection, null, name, SkipsFlush);
            CommitConfirmation.Require(session.Connection);
            (int, double) backend = await session.Connection.QuerySingleAsync<(int, double)>(
                "SELECT pid, date_part('epoch', backend_start) FROM pg_stat_get_activity(pg_backend_pid())");
            isHanded = true;
            return new PostgresLockHandle(name, session, token, time) { Backend = backend }.Watched();
        }
        finally
        {
            if (!isHanded)
            {
                await session.DisposeAsync();
            }
        }
    }

    /// <inheritdoc/>
    public ValueTask<IDistributedSynchronizationHandle> AcquireAsync(
        TimeSpan? timeout = null, CancellationToken cancellationToken = default) => LockWait.OrThrowAsync(this, timeout, cancellationToken);
}
