using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Leasing;

/// <summary>A database connection. Outside a transaction, each statement commits by itself.</summary>
internal sealed class Session(Store store, Life life, bool beginsTransaction) : IDisposable
{
    private readonly long _openedIn = store.Sessions;
    private Transaction? _transaction = beginsTransaction ? store.Begin(life) : null;

    public Store Store => store;

    public Life Life => life;

    public bool IsInTransaction => _transaction is not null;

    public Transaction Transaction => _transaction ?? throw new InvalidOperationException("no transaction is open");

    /// <summary>Runs a statement that takes no lock.</summary>
    public async Task<T> ReadAsync<T>(Func<Transaction, T> read)
    {
        using Transaction? own = BeginStatement();
        await store.ReachAsync(own ?? Transaction);
        return read(own ?? Transaction);
    }

    public async Task<T> WriteAsync<T>(Func<Transaction, Task<T>> write)
    {
        using Transaction? own = BeginStatement();
        await store.ReachAsync(own ?? Transaction);
        T result = await write(own ?? Transaction);
        await (own is { HasWritten: true } ? own.CommitAsync()
            : own is { IsShared: true } ? store.ConfirmAsync(own) : Task.CompletedTask);
        return result;
    }

    /// <summary>Locks one row and replaces it, unless <paramref name="next"/> returns null.</summary>
    public Task<bool> UpdateAsync<T>(string key, Func<Transaction, T?, T?> next) where T : class => WriteAsync(async work =>
    {
        await work.HoldAsync(key);
        if (next(work, work.Seen<T>(key)) is not { } row)
        {
            return false;
        }

        work.Write(key, row);
        return true;
    });

    public Task<T?> LockAsync<T>(string key) where T : class => WriteAsync(async work =>
    {
        await work.HoldAsync(key);
        return work.Seen<T>(key);
    });

    public async Task CommitAsync()
    {
        await Transaction.CommitAsync();
        _transaction = null;
    }

    public void Dispose() => _transaction?.Dispose();

    private Transaction? BeginStatement()
    {
        if (_transaction is not null)
        {
            return null;
        }

        Transaction own = store.Begin(life);
        if (own.Sessions != _openedIn)
        {
            // The server has ended this connection, so the statement will fail.
            own.Dispose();
        }

        return own;
    }
}
