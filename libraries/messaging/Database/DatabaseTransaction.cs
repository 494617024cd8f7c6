using System.Data.Common;

namespace Quorate.Hosting.Database;

/// <summary>One connection and its transaction; disposing it without <see cref="CommitAsync"/> rolls back.</summary>
public sealed class DatabaseTransaction : IAsyncDisposable
{
    private readonly Action _released;
    private bool _isDisposed;

    internal DatabaseTransaction(DbConnection connection, DbTransaction transaction, Action released)
    {
        Connection = connection;
        Transaction = transaction;
        _released = released;
    }

    /// <summary>The open connection; commands on it name <see cref="Transaction"/>.</summary>
    public DbConnection Connection { get; }

    /// <summary>The open transaction.</summary>
    public DbTransaction Transaction { get; }

    /// <summary><see cref="IDatabase.Sessions"/> as it was when this session was opened; null if the database does not tell.</summary>
    internal long? Session { get; init; }

    /// <summary>Runs after the commit, and throws if a failover could still lose it.</summary>
    internal Action<DbConnection>? ConfirmCommit { get; init; }

    /// <summary>Makes everything durable. After an exception the outcome is unknown: all of it may have committed, or none.</summary>
    public async Task CommitAsync(CancellationToken cancellationToken = default)
    {
        await Transaction.CommitAsync(cancellationToken);
        ConfirmCommit?.Invoke(Connection);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_isDisposed)
        {
            return;
        }
        _isDisposed = true;
        try
        {
            await Transaction.DisposeAsync();
            await Connection.DisposeAsync();
        }
        finally
        {
            _released();
        }
    }
}
