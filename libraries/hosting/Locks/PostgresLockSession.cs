using System.Data;
using System.Data.Common;
using Dapper;
using Medallion.Threading.Postgres;
using Npgsql;
using Quorate.Hosting.Database;

namespace Quorate.Hosting.Locks;

/// <summary>
/// A pooled session on which DistributedLock takes one lock. While the session is in use, the server ends it after
/// <see cref="SilenceMilliseconds"/> without a statement, so a frozen or partitioned holder loses the lock.
/// </summary>
internal sealed class PostgresLockSession(NpgsqlConnection connection) : IAsyncDisposable
{
    private const int SilenceMilliseconds = 3000;

    // Never read its HandleLostToken: that starts a 60 s pg_sleep, during which the session of a frozen holder is not idle.
    private PostgresDistributedLockHandle? _held;

    public NpgsqlConnection Connection => connection;

    public static async Task<PostgresLockSession> OpenAsync(PostgresPool pool, CancellationToken cancellationToken)
    {
        for (bool isRetry = false; ; isRetry = true)
        {
            NpgsqlConnection connection = await pool.OpenAsync(cancellationToken);
            try
            {
                await ResetAsync(connection, SilenceMilliseconds);
                return new PostgresLockSession(connection);
            }
            catch (DbException)
            {
                // The pooled session may be from before a restart of the server.
                await connection.DisposeAsync();
                if (isRetry)
                {
                    throw;
                }
            }
        }
    }

    /// <summary>Returns false if another session held the lock for the whole timeout.</summary>
    public async Task<bool> TryAcquireAsync(string name, TimeSpan timeout, CancellationToken cancellationToken)
    {
        timeout = timeout > TimeSpan.Zero ? timeout : TimeSpan.Zero;
        // The library would wait 30 s longer than the timeout for a server that hangs.
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout + TimeSpan.FromSeconds(PostgresLockProvider.Limits.ConnectSeconds));
        try
        {
            PostgresDistributedLock named = new(new PostgresAdvisoryLockKey(PostgresLockProvider.KeyOf(name)), connection);
            _held = await named.TryAcquireAsync(timeout, limit.Token);
            return _held is not null;
        }
        catch (Exception failure) when (failure is OperationCanceledException || IsConnectionLost(failure))
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new DatabaseUnavailableException($"PostgreSQL did not respond to the request for the lock '{name}'");
        }
    }

    public async ValueTask DisposeAsync()
    {
        await using (connection)
        {
            try
            {
                await (_held?.DisposeAsync() ?? ValueTask.CompletedTask);
                await ResetAsync(connection, idleMilliseconds: 0);
            }
            catch (Exception failure) when (failure is DbException || IsConnectionLost(failure))
            {
                // The idle timeout is still set, so the server releases the lock.
            }
        }
    }

    /// <summary>Also releases a lock that was granted to an interrupted request.</summary>
    private static Task<int> ResetAsync(NpgsqlConnection connection, int idleMilliseconds) => connection.State == ConnectionState.Open
        ? connection.ExecuteAsync(
            "SELECT pg_advisory_unlock_all(), set_config('idle_session_timeout', CAST(@idleMilliseconds AS text), false)",
            new { idleMilliseconds }, commandTimeout: PostgresLockProvider.Limits.ConnectSeconds)
        : Task.FromResult(0);

    private bool IsConnectionLost(Exception failure) => failure is InvalidOperationException && connection.State != ConnectionState.Open;
}
