using System.Data.Common;
using Dapper;
using Microsoft.Extensions.Time.Testing;
using Quorate.Hosting.Database;
using Quorate.Hosting.Locks;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Hosting;

public sealed class A_lock_on_PostgreSQL(RealEngines engines) : A_distributed_lock, IClassFixture<RealEngines>
{
    private const string LockSessions =
        "SELECT pid FROM pg_stat_activity WHERE application_name = 'quorate lock' AND datname = current_database()";

    private string _setting = "";

    [Fact]
    public async Task A_frozen_holder_loses_the_lock()
    {
        FakeTimeProvider stopped = new();
        await using IDatabase frozen = DatabaseFactory.Create(_setting, stopped);
        await using IDistributedSynchronizationHandle old = await frozen.Locks.CreateLock("evaluation").AcquireAsync();
        Assert.False(old.HandleLostToken.IsCancellationRequested);

        await using IDistributedSynchronizationHandle next =
            await Database.Locks.CreateLock("evaluation").AcquireAsync(TimeSpan.FromSeconds(5));
        stopped.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(old.FencingToken + 1, next.FencingToken);
        await Eventually.HoldsAsync("the old holder notices the loss", () => old.HandleLostToken.IsCancellationRequested);
    }

    [Fact]
    public async Task The_session_is_reused_and_replaced_when_it_was_terminated()
    {
        IDistributedLock named = Database.Locks.CreateLock("evaluation");
        await using DbConnection connection = await Database.OpenAsync();
        await (await named.AcquireAsync()).DisposeAsync();
        int pid = await connection.QuerySingleAsync<int>(LockSessions);

        await (await named.AcquireAsync()).DisposeAsync();
        Assert.Equal(pid, await connection.QuerySingleAsync<int>(LockSessions));
        await connection.ExecuteAsync("SELECT pg_terminate_backend(@pid, 5000)", new { pid });
        await using IDistributedSynchronizationHandle third = await named.AcquireAsync();

        Assert.Equal(3, third.FencingToken);
    }

    /// <summary>The key is the first 64 bits of the SHA-256 of the name, as in version 0.1.0.</summary>
    [Fact]
    public async Task A_scheduler_of_the_previous_version_excludes_this_one()
    {
        await using DbConnection old = await Database.OpenAsync();
        await old.ExecuteAsync("SELECT pg_advisory_lock(('x' || left(encode(sha256('evaluation'), 'hex'), 16))::bit(64)::bigint)");

        Assert.Null(await Database.Locks.CreateLock("evaluation").TryAcquireAsync());
    }

    [Fact]
    public async Task A_cancelled_wait_leaves_no_lock_behind()
    {
        IDistributedLock named = Database.Locks.CreateLock("evaluation");
        await using (await named.AcquireAsync())
        {
            using CancellationTokenSource cancel = new(TimeSpan.FromMilliseconds(300));
            await Assert.ThrowsAnyAsync<OperationCanceledException>(async () => await named.AcquireAsync(null, cancel.Token));
        }

        await using IDistributedSynchronizationHandle next = await named.AcquireAsync();

        Assert.Equal(2, next.FencingToken);
    }

    protected override async Task<IDatabase> OpenAsync() => DatabaseFactory.Create(_setting = await engines.NewPostgresDatabaseAsync());

    protected override async Task LoseAsync(IDistributedSynchronizationHandle handle)
    {
        await using DbConnection connection = await Database.OpenAsync();
        int ended = await connection.ExecuteScalarAsync<int>(
            """
            SELECT COUNT(pg_terminate_backend(pid)) FROM pg_stat_activity
            WHERE application_name = 'quorate lock' AND datname = current_database()
            """);
        Assert.Equal(1, ended);
    }

    protected override async Task TakeAfterLossAsync()
    {
        await using IDistributedSynchronizationHandle next = await Database.Locks.CreateLock("evaluation").AcquireAsync();
        Assert.Equal(2, next.FencingToken);
    }
}
