using Quorate.Hosting.Database;

namespace Quorate.Hosting.Locks;

/// <summary>A lock that a database session holds.</summary>
internal interface ISessionBoundHandle
{
    /// <summary>
    /// True if that session still exists on the transaction's server. The server has then lost no commit since the lock was taken, not
    /// even one that was not yet flushed (rule S12).
    /// </summary>
    Task<bool> IsSessionAliveAsync(DatabaseTransaction work);
}
