using Dapper;
using Npgsql;
using Quorate.Hosting.Database;

namespace Quorate.Hosting.Locks;

/// <summary>A held advisory lock: its session, and a heartbeat on it that notices when the session is gone.</summary>
internal sealed class PostgresLockHandle(string name, PostgresLockSession session, long token, TimeProvider time)
    : WatchedLockHandle(name, token, time), ISessionBoundHandle
{
    /// <summary>How long the server may take to answer one heartbeat, in seconds.</summary>
    private const int AnswerSeconds = 2;

    /// <summary>The server process of the session, and when it began.</summary>
    public required (int Pid, double Began) Backend { get; init; }

    public Task<bool> IsSessionAliveAsync(DatabaseTransaction work) => work.Connection.ExecuteScalarAsync<bool>(
        "SELECT EXISTS (SELECT 1 FROM pg_stat_get_activity(@Pid) WHERE date_part('epoch', backend_start) = @Began)",
        new { Backend.Pid, Backend.Began }, work.Transaction);

    protected override async Task<bool> IsHeldAsync()
    {
        await using NpgsqlCommand question = new("SELECT 1", session.Connection) { CommandTimeout = AnswerSeconds };
        // Not cancelled by the release: cancelling needs a second connection.
        await question.ExecuteScalarAsync(CancellationToken.None);
        return true;
    }

    protected override ValueTask ReleaseAsync() => session.DisposeAsync();
}
