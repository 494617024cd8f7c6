using Dapper;
using Microsoft.Extensions.Logging;
using Quorate.Hosting.Outbox;

namespace Quorate.Hosting.Database;

/// <summary>
/// Tells what this cluster's database counted from what another one did. A broker outlives a database: who begins anew with an empty one finds the last
/// cluster's generations and versions in the queues, all of them higher than its own.
/// </summary>
public sealed class DatabaseOrigin(ILogger<DatabaseOrigin> logger)
{
    private long _told;

    /// <summary>When the database got its first table, in unix milliseconds. A backup keeps it.</summary>
    public static Task<long> ReadAsync(UnitOfWork work) =>
        work.Connection.ExecuteScalarAsync<long>(Migrations.CreatedAt, transaction: work.Transaction);

    /// <summary>True unless a message says that it was counted in another database; then it is told once.</summary>
    /// <param name="work">The transaction that would take it in.</param>
    /// <param name="createdAt">As the message has it; 0 if it names no database.</param>
    public async Task<bool> IsOwnAsync(UnitOfWork work, long createdAt)
    {
        if (createdAt == 0 || createdAt == await ReadAsync(work))
        {
            return true;
        }
        if (Interlocked.Exchange(ref _told, createdAt) != createdAt)
        {
            logger.MessageOfAnotherDatabase(DateTimeOffset.FromUnixTimeMilliseconds(createdAt));
        }
        return false;
    }
}
