using System.Data.Common;
using Dapper;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Hosting.Database;
using Quorate.Quorum.Service;
using Quorate.Scheduler.Service.Store;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Support;

namespace Quorate.Tests.Integration.Hosting;

/// <summary>The tables and rows are those of the old releases; no old program runs.</summary>
[Trait("Level", "2")]
public sealed class When_an_unsupported_release_is_running(RealEngines engines) : IClassFixture<RealEngines>, IAsyncLifetime
{
    private const int QuorumOf040 = 35, SchedulerOf040 = 54;
    private const int QuorumOf050 = UnsupportedProcesses.QuorumOf050, SchedulerOf050 = UnsupportedProcesses.SchedulerOf050;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly ManualTimeProvider _time = new();
    private IDatabase _database = null!; // set by InitializeAsync

    public async Task InitializeAsync() => _database = DatabaseFactory.Create(await engines.NewPostgresDatabaseAsync());

    public async Task DisposeAsync() => await _database.DisposeAsync();

    [Theory]
    [InlineData(QuorumOf040, SchedulerOf040, true, "quorum replica q1, scheduler s1")]
    [InlineData(QuorumOf050, SchedulerOf040, true, "scheduler s1, node n1")]
    [InlineData(QuorumOf050, SchedulerOf050, false, "node n1")]
    [InlineData(int.MaxValue, SchedulerOf040, false, "scheduler s1")]
    [InlineData(int.MaxValue, SchedulerOf040, true, null)]
    public async Task Its_processes_are_named_until_they_have_stopped(int quorum, int scheduler, bool isReplica, string? expected)
    {
        await FillAsync(quorum, scheduler);

        string? running = await FindAsync(isReplica);
        _time.Advance(UnsupportedProcesses.SilenceMax);

        Assert.Equal(expected, running);
        Assert.Null(await FindAsync(isReplica));
    }

    [Fact]
    public async Task Neither_an_empty_database_nor_a_supported_cluster_is_mistaken_for_it()
    {
        string? empty = await FindAsync(isReplica: true);
        await FillAsync(QuorumOf050, SchedulerOf050);
        await ExecuteAsync("UPDATE quorum_lease SET boot = 'one'");

        Assert.Null(empty);
        Assert.Null(await FindAsync(isReplica: true));
    }

    [Fact]
    public async Task The_tables_are_migrated_only_after_it_has_stopped()
    {
        await FillAsync(QuorumOf040, SchedulerOf040);

        Task starting = await StartAndWaitAsync();
        int meanwhile = await CountMigrationsAsync();
        _time.Advance(UnsupportedProcesses.SilenceMax);
        await starting.WaitAsync(Timeout);

        Assert.Equal((QuorumOf040, QuorumTables.Migrations.Count), (meanwhile, await CountMigrationsAsync()));
    }

    [Fact]
    public async Task The_start_fails_with_the_release_to_install_if_it_keeps_running()
    {
        await FillAsync(QuorumOf040, SchedulerOf040);

        Task starting = await StartAndWaitAsync();
        await ExecuteAsync("UPDATE quorum_replica_beat SET beaten_at = beaten_at + 60000");
        _time.Advance(TimeSpan.FromSeconds(60));

        NotSupportedException refusal = await Assert.ThrowsAsync<NotSupportedException>(() => starting.WaitAsync(Timeout));
        Assert.Contains("(quorum replica q1): install 0.5.0 first", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(QuorumOf040, await CountMigrationsAsync());
    }

    /// <summary>Returns the start of a replica once it waits.</summary>
    private async Task<Task> StartAndWaitAsync()
    {
        DatabaseStartup startup = new(
            _database, [new MigrationSet(QuorumTables.Prefix, QuorumTables.Migrations)], _time, NullLogger<DatabaseStartup>.Instance);
        Task starting = startup.StartAsync(CancellationToken.None);
        using CancellationTokenSource limit = new(Timeout);
        await _time.UntilSomebodyWaitsWithinAsync(TimeSpan.FromSeconds(1), limit.Token);
        return starting;
    }

    private Task<string?> FindAsync(bool isReplica) => UnsupportedProcesses.FindAsync(_database, isReplica, _time, CancellationToken.None);

    private async Task FillAsync(int quorum, int scheduler)
    {
        long now = _time.GetUtcNow().ToUnixTimeMilliseconds();
        await _database.MigrateAsync(QuorumTables.Prefix, [.. QuorumTables.Migrations.Take(quorum)]);
        await _database.MigrateAsync(SchedulerSchema.Owner, [.. SchedulerSchema.Migrations.Take(scheduler)]);
        await ExecuteAsync($"""
            INSERT INTO quorum_replica_beat (replica, beat, beaten_at) VALUES ('q1', 1, {now});
            INSERT INTO scheduler_confirmation (scheduler, confirmed_at, expires_at) VALUES ('s1', {now}, {now + 5000});
            INSERT INTO quorum_lease (node, incarnation, state, is_current, sequence, granted_sequence, granted_in, ttl_milliseconds,
                stop_deadline_milliseconds, watchdog_milliseconds, is_self_fencing, since, reason)
            VALUES ('n1', 'a', 'live', 1, 1, 1, 1, 10000, 5000, 0, 1, {now}, 'joined')
            """);
    }

    private async Task ExecuteAsync(string statement)
    {
        await using DbConnection connection = await _database.OpenAsync();
        await connection.ExecuteAsync(statement);
    }

    private async Task<int> CountMigrationsAsync()
    {
        await using DbConnection connection = await _database.OpenAsync();
        return await connection.ExecuteScalarAsync<int>("SELECT COUNT(*) FROM quorate_migrations WHERE owner = 'quorum'");
    }
}
