using Quorate.Hosting.Database;

namespace Quorate.Hosting.Locks;

/// <summary>One advisory lock by name.</summary>
internal sealed class PostgresLock(string name, PostgresPool sessions, LockTokens tokens, TimeProvider time) : IDistributedLock
{
    /// <inheritdoc/>
    public string Name => name;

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
            long token = await tokens.RaiseAsync(session.Connection, null, name);
            CommitConfirmation.Require(session.Connection);
            isHanded = true;
            return new PostgresLockHandle(name, session, token, time).Watched();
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
