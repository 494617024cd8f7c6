using System.Data.Common;
using Dapper;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Quorate.Contracts.V1;
using Quorate.Hosting;
using Quorate.Hosting.Database;
using Quorate.Hosting.Locks;
using Quorate.Hosting.Logging;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Settings;
using Quorate.Hosting.Telemetry;
using Quorate.Hosting.Timing;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Hosting;
using Quorate.Tests.Integration.Quorum;
using Quorate.Tests.Integration.Scheduler;

namespace Quorate.Tests.Integration.Postgres;

[Trait("Rule", "S14")]
[Trait("Level", "2")]
public sealed class When_PostgreSQL_is_replicated : IAsyncLifetime
{
    private const string Waiting = "FROM pg_stat_activity WHERE wait_event = 'SyncRep'";

    private PostgresNode First { get; } = new();

    private PostgresNode Second { get; } = new();

    private QuorateOptions Options => new() { Database = PostgresNode.Setting(First, Second) };

    public async Task InitializeAsync()
    {
        await First.CreatePrimaryAsync();
        await Second.CreateStandbyAsync(First);
    }

    public async Task DisposeAsync()
    {
        await Second.DisposeAsync();
        await First.DisposeAsync();
    }

    [Fact]
    public async Task Startup_waits_for_a_primary_and_the_old_one_may_return_as_a_standby()
    {
        await First.StopAsync();
        using LogBook logs = new();
        Task<LampHost> starting = LampHost.StartAsync(Options, logs: logs);
        await Eventually.HoldsAsync("startup waits", () => logs.Logged(1505).Any(line => line.Contains($"{Second.Port}: standby")));

        await Second.PromoteAsync();
        await using LampHost lamps = await starting;
        await First.CreateStandbyAsync(Second);

        await using IDatabase restarted = DatabaseFactory.Create(Options.Database);
        await using IDistributedSynchronizationHandle held = await restarted.Locks.CreateLock("test").AcquireAsync();
        Assert.Equal(Second.Port, await PortAsync(restarted));
        await Second.StopAsync();
        await First.PromoteAsync();
        await lamps.SwitchAsync("hall");
        await Eventually.HoldsAsync("the running process follows a second failover", () => !lamps.Reports.IsEmpty);
    }

    [Fact]
    public async Task The_probe_of_a_replica_wakes_a_process_that_probes_rarely()
    {
        SkippingClock clock = new();
        Alarm alarm = new(clock);
        alarm.Arm();
        await using IDatabase replica = DatabaseFactory.Create(Options.Database, null, null, search: new(alarm, IsDetector: true));
        await using IDatabase scheduler = DatabaseFactory.Create(Options.Database, null, null, search: new(alarm, IsDetector: false));
        Assert.Equal((First.Port, First.Port), (await PortAsync(replica), await PortAsync(scheduler)));
        await Eventually.HoldsAsync("the scheduler rests from all servers, and the replica from the standby", () =>
        {
            clock.Skip(Alarm.Duration);
            return clock.LongPauses >= 3;
        });

        await First.StopAsync();
        await Second.PromoteAsync();

        await Eventually.HoldsAsync("the scheduler follows", () =>
            ((PostgresDatabase)scheduler).LastPrimary?.Address.EndsWith($":{Second.Port}", StringComparison.Ordinal) == true);
    }

    [Fact]
    public async Task A_period_without_a_primary_is_logged_once_for_all_activities_and_so_is_its_end()
    {
        using LogBook logs = new();
        await First.StopAsync();
        await using IDatabase database = DatabaseFactory.Create(Options.Database, TimeProvider.System, logs);
        await using IDatabase leases = database.Reserve(2);
        OutageLog activity = new(logs, "An activity", TimeProvider.System);

        foreach (IDatabase pool in new[] { database, leases, database })
        {
            DbException failure = await Assert.ThrowsAnyAsync<DbException>(() => pool.OpenAsync());
            activity.Failed(failure).DispatchFailed("lamps", failure.Message);
        }
        await Second.PromoteAsync();
        await FindsSecondAsync(database);
        activity.Succeeded();

        IReadOnlyList<string> lines = logs.From(LogLevel.Information);
        Assert.Equal(lines.Distinct(), lines);
        Assert.NotEmpty(logs.Logged(1570));
        Assert.All(lines.SkipLast(1), line => Assert.StartsWith("1570 ", line, StringComparison.Ordinal));
        Assert.StartsWith("1571 The database works again", lines[^1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_primary_that_hangs_is_left_and_not_used_again_when_it_resumes()
    {
        TimeSpan ttl = TimeSpan.FromSeconds(10);
        await using IDatabase database = DatabaseFactory.Create(Options.Database);
        await using IDatabase leases = database.Reserve(2, ttl);
        await using DbConnection open = await leases.OpenAsync();
        long sessions = leases.Sessions;

        await First.SignalAsync("STOP");
        Task inProgress = open.ExecuteAsync("SELECT 1").WaitAsync(ttl);
        await Second.PromoteAsync();

        await Assert.ThrowsAnyAsync<DbException>(() => inProgress);
        Assert.Equal(Second.Port, await PortAsync(leases));
        Assert.True(leases.Sessions > sessions);
        await First.SignalAsync("CONT");
        await using IDatabase restarted = DatabaseFactory.Create(Options.Database);
        Assert.Equal(Second.Port, await PortAsync(restarted));
        await Second.StopAsync();
        await Eventually.HoldsAsync("the old primary is refused", async () =>
            (await Assert.ThrowsAnyAsync<DbException>(() => PortAsync(leases))).Message.Contains("former primary"));
    }

    [Fact]
    public async Task A_session_keeps_its_number_when_the_pool_grows_and_a_failover_ends_it()
    {
        await using IDatabase database = DatabaseFactory.Create(Options.Database);
        DatabaseTransaction first = await database.BeginAsync();
        await using (DatabaseTransaction second = await database.BeginAsync())
        {
            await first.DisposeAsync();
            await using DatabaseTransaction reused = await database.BeginAsync();
            Assert.Equal((1, 2, 1), (first.Session, second.Session, reused.Session));
        }

        await Second.PromoteAsync();
        await FindsSecondAsync(database);

        await using DatabaseTransaction after = await database.BeginAsync();
        Assert.True(after.Session > 2);
    }

    [Fact]
    public async Task A_statement_without_a_timeout_ends_when_its_server_is_replaced()
    {
        await using IDatabase database = DatabaseFactory.Create(Options.Database);
        await using DbConnection open = await database.OpenAsync();
        Task waiting = open.ExecuteAsync("SELECT pg_sleep(3600)", commandTimeout: 0);

        await Second.PromoteAsync();

        await Eventually.HoldsAsync("the statement ends", () => waiting.IsCompleted);
        Assert.IsAssignableFrom<IOException>((await Assert.ThrowsAnyAsync<DbException>(() => waiting)).InnerException);
        Assert.Equal(Second.Port, await PortAsync(database));
    }

    [Fact]
    public async Task A_commit_without_the_standby_is_unknown_and_its_messages_wait_for_the_standby()
    {
        await using LampHost lamps = await LampHost.StartAsync(Options);
        await using IDatabase leases = lamps.Database.Reserve(1, TimeSpan.FromSeconds(2));
        await First.SetAsync("synchronous_standby_names", "*");
        await Second.StopAsync();

        Task commit = lamps.Work().RunAsync(
            (work, _) => work.Outbox.PublishAsync(new LampReported { Name = "hall", Count = 1 }, "hall"), CancellationToken.None);
        await Eventually.HoldsAsync("the wait is cancelled", () => First.QueryAsync<bool>($"SELECT pg_cancel_backend(pid) {Waiting}"));

        Assert.Contains("outcome is unknown", (await Assert.ThrowsAnyAsync<DbException>(() => commit)).Message);
        await Eventually.HoldsAsync("the dispatcher waits", () => First.QueryAsync<bool>($"SELECT true {Waiting}"));
        await using (DbConnection connection = await leases.OpenAsync())
        {
            await Assert.ThrowsAnyAsync<DbException>(() => connection.ExecuteAsync("CREATE TABLE timed_out ()"));
        }
        Assert.Equal(1, await lamps.OutboxRowsAsync());
        Assert.Empty(lamps.Reports);
        await Second.StartAsync();
        await Eventually.HoldsAsync("the message is sent", () => !lamps.Reports.IsEmpty);
    }

    [Fact]
    public async Task A_commit_that_releases_its_locks_early_is_visible_but_its_caller_and_its_messages_wait_for_the_standby()
    {
        await using LampHost lamps = await LampHost.StartAsync(Options);
        await First.SetAsync("synchronous_standby_names", "*");
        await Second.StopAsync();
        int visible = 0;

        Task released = PublishAsync(CommitWait.AfterRelease);
        await PublishAsync(CommitWait.None);

        await Eventually.HoldsAsync("the caller and the dispatcher wait", async () =>
            visible == 2 && await First.QueryAsync<bool>($"SELECT count(*) > 1 {Waiting}"));
        Assert.Equal(2, await lamps.OutboxRowsAsync());
        Assert.False(released.IsCompletedSuccessfully);
        Assert.Empty(lamps.Reports);
        await Second.StartAsync();
        await Eventually.HoldsAsync("both are sent", () => released.IsCompleted && lamps.Reports.Count >= 2);

        Task PublishAsync(CommitWait wait) => lamps.Work().RunAsync(
            (work, _) =>
            {
                work.Wait = wait;
                work.OnVisible(() => Interlocked.Increment(ref visible));
                return work.Outbox.PublishAsync(new LampReported { Name = "hall", Count = 1 }, "hall");
            },
            CancellationToken.None);
    }

    [Fact]
    [Trait("Rule", "S12")]
    public async Task A_token_that_a_failover_has_lost_is_refused_although_the_next_holder_has_the_same_number()
    {
        await First.SetAsync("synchronous_standby_names", "*");
        await using IDatabase former = DatabaseFactory.Create(PostgresNode.Setting(First));
        PostgresLock named = (PostgresLock)former.Locks.CreateLock("test");
        await (await named.AcquireAsync()).DisposeAsync();
        await Second.PromoteAsync();
        await using LampHost lamps = await LampHost.StartAsync(new QuorateOptions { Database = PostgresNode.Setting(Second) });

        named.SkipsFlush = true;
        await using IDistributedSynchronizationHandle lost = await named.AcquireAsync();
        await using IDistributedSynchronizationHandle next = await lamps.Database.Locks.CreateLock("test").AcquireAsync();

        Assert.Equal(lost.FencingToken, next.FencingToken);
        await Assert.ThrowsAsync<StaleLockTokenException>(() => lamps.Work().RunAsync((work, _) => work.RequireTokenAsync(lost), default));
        await lamps.Work().RunAsync((work, _) => work.RequireTokenAsync(next), default);
    }

    [Fact]
    public async Task The_messages_of_a_confirmed_commit_do_not_wait_for_the_standby_again()
    {
        await using LampHost lamps = await LampHost.StartAsync(Options);
        await First.SetAsync("synchronous_standby_names", "*");
        string dispatch = $"dispatch {lamps.Services.GetRequiredService<TablePrefix>().Outbox}";

        await using (DatabaseTransaction? turn = await lamps.Database.TryBeginExclusiveAsync(dispatch))
        {
            await lamps.Work().RunAsync(
                (work, _) => work.Outbox.PublishAsync(new LampReported { Name = "hall", Count = 1 }, "hall"), CancellationToken.None);
            await Second.StopAsync();
            Assert.Empty(lamps.Reports);
        }

        await Eventually.HoldsAsync("the message is sent", () => !lamps.Reports.IsEmpty);
    }

    [Fact]
    public async Task The_new_primary_does_not_confirm_what_was_read_from_the_old_one()
    {
        await using IDatabase database = DatabaseFactory.Create(Options.Database);
        await database.MigrateAsync("test", []);
        await using DatabaseTransaction reader = await database.BeginAsync();
        await database.AwaitReplicationAsync(reader);

        await Second.PromoteAsync();
        await FindsSecondAsync(database);

        DbException failure = await Assert.ThrowsAnyAsync<DbException>(() => database.AwaitReplicationAsync(reader));
        Assert.Contains($"{First.Port} is no longer the primary", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_paused_quorum_replica_loses_its_locks_sooner_than_other_processes()
    {
        await using IDatabase database = DatabaseFactory.Create(Options.Database);
        await using IDatabase leases = database.Reserve(1, TimeSpan.FromSeconds(3));
        await using DbConnection other = await database.OpenAsync();
        await using DbConnection replica = await leases.OpenAsync();
        const string Show = "SHOW idle_in_transaction_session_timeout";
        Assert.Equal(("2s", "8s"), (await replica.ExecuteScalarAsync<string>(Show), await other.ExecuteScalarAsync<string>(Show)));
        Assert.Equal("11000", await other.ExecuteScalarAsync<string>("SHOW tcp_user_timeout"));
        await replica.ExecuteAsync("BEGIN; SELECT pg_advisory_xact_lock(1)");

        await Eventually.HoldsAsync("the lock is free", () => other.ExecuteScalarAsync<bool>("SELECT pg_try_advisory_xact_lock(1)"));

        await Assert.ThrowsAnyAsync<DbException>(() => replica.ExecuteAsync("COMMIT"));
    }

    [Fact]
    public async Task A_renewal_that_waits_for_the_standby_holds_no_lock()
    {
        await using QuorumReplica replica = await QuorumReplica.StartAsync(database: Options.Database);
        await replica.FormAsync();
        await replica.PassAsync(200);
        await First.SetAsync("synchronous_standby_names", "*");
        await Second.StopAsync();

        Task renewal = replica.BeatAsync("n1", "a");

        await Eventually.HoldsAsync("it waits without the lease's row", () => First.QueryAsync<bool>("""
            SELECT bool_and(pid NOT IN (SELECT pid FROM pg_locks WHERE relation = 'quorum_lease'::regclass))
            FROM pg_stat_activity WHERE wait_event = 'SyncRep' HAVING count(*) > 0
            """));
        await Assert.ThrowsAsync<HttpRequestException>(() => renewal);
        await Second.StartAsync();
    }

    [Fact]
    public async Task A_copy_of_a_heartbeat_is_not_granted_from_a_commit_without_the_standby()
    {
        await using QuorumReplica replica = await QuorumReplica.StartAsync(database: Options.Database);
        await replica.FormAsync();
        await replica.PassAsync(200);
        await First.SetAsync("synchronous_standby_names", "*");
        await Second.StopAsync();

        // The clock stands still, so all heartbeats have the same sequence.
        await Assert.ThrowsAsync<HttpRequestException>(() => replica.BeatAsync("n1", "a"));
        await Eventually.HoldsAsync("the unconfirmed grant is visible", () => First.QueryAsync<bool>(
            $"SELECT true FROM quorum_lease WHERE node = 'n1' AND granted_sequence = {replica.Heartbeat("n1", "a").Sequence}"));
        Exception? copy = await Record.ExceptionAsync(() => replica.BeatAsync("n1", "a"));
        await Second.StartAsync();
        await First.QueryAsync<int>("CREATE TABLE replicated ()");

        Assert.IsType<HttpRequestException>(copy);
        Assert.Equal(HeartbeatVerdict.Granted, (await replica.BeatAsync("n1", "a")).Verdict);
    }

    [Fact]
    public async Task Settings_that_lose_commits_in_a_failover_are_reported()
    {
        await using LampHost lamps = await LampHost.StartAsync(new QuorateOptions { Database = PostgresNode.Setting(First) });
        PostgresDatabase database = (PostgresDatabase)lamps.Database;

        await Eventually.HoldsAsync("health reports it", () => lamps.Services.GetServices<IDegradation>()
            .SelectMany(part => part.Degradations).Any(reason => reason.Contains("synchronous_standby_names")));
        await First.SetAsync("synchronous_standby_names", "*");
        Assert.Null(await database.FindUnsafeSettingAsync(default));
        await First.SetAsync("synchronous_commit", "local");
        Assert.Contains("synchronous_commit=local", await database.FindUnsafeSettingAsync(default));
    }

    /// <summary>Finding the new primary ends the sessions on the old one, also in the middle of this query.</summary>
    private Task FindsSecondAsync(IDatabase database) => Eventually.HoldsAsync("the new primary is found", async () =>
    {
        try
        {
            return await PortAsync(database) == Second.Port;
        }
        catch (DbException)
        {
            return false;
        }
    });

    private static async Task<int> PortAsync(IDatabase database)
    {
        await using DbConnection connection = await database.OpenAsync();
        return await connection.ExecuteScalarAsync<int>("SELECT inet_server_port()");
    }

    /// <summary>Its timestamps can jump, and its calm pauses never end.</summary>
    private sealed class SkippingClock : TimeProvider
    {
        private long _skipped;
        private int _longPauses;

        public int LongPauses => Volatile.Read(ref _longPauses);

        public void Skip(TimeSpan time) => Interlocked.Add(ref _skipped, (long)(time.TotalSeconds * TimestampFrequency));

        public override long GetTimestamp() => base.GetTimestamp() + Interlocked.Read(ref _skipped);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            bool isLong = dueTime > TimeSpan.FromSeconds(5);
            Interlocked.Add(ref _longPauses, isLong ? 1 : 0);
            return base.CreateTimer(callback, state, isLong ? Timeout.InfiniteTimeSpan : dueTime, period);
        }
    }
}
