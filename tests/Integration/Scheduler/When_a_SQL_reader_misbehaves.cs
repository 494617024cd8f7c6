using Dapper;
using Npgsql;
using Quorate.Contracts;
using Quorate.Machine.Service.Engines.Database;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Scheduler;

/// <summary>A database as <c>quorate init</c> and the containers set it up, on a server of its own.</summary>
[Trait("Level", "2")]
public sealed class When_a_SQL_reader_misbehaves(RealEngines servers) : IClassFixture<RealEngines>
{
    [Fact]
    public async Task It_cannot_lock_fill_or_block()
    {
        RealEngines own = RealEngines.OfOneTest();
        try
        {
            await CheckAsync(await own.NewPostgresDatabaseAsync());
        }
        finally
        {
            await own.DisposeAsync();
        }
    }

    private async Task CheckAsync(string setting)
    {
        await using NpgsqlConnection admin = await OpenAsync(setting, "postgres");
        await admin.ExecuteAsync($"""
            CREATE ROLE quorate_reader; CREATE ROLE writer LOGIN IN ROLE quorate_reader; ALTER DATABASE {admin.Database} OWNER TO writer;
            CREATE ROLE viewer LOGIN IN ROLE quorate_reader; CREATE ROLE generous LOGIN CONNECTION LIMIT 50 IN ROLE quorate_reader
            """);
        await admin.ExecuteAsync(ReaderRestrictions.Script());
        await admin.ExecuteAsync(ReaderRestrictions.Script());
        await using SchedulerCluster cluster = await SchedulerCluster.StartAsync(
            servers, SchedulerCluster.Rm("""<service name="web" domain="order"/>"""),
            prepare: When_others_read_by_SQL.UseAsync(new NpgsqlConnectionStringBuilder(setting) { Username = "writer" }.ConnectionString));
        await cluster.FormAsync();
        await cluster.UntilAsync("web", ServiceState.Started, "n1");

        await AssertLimitedAsync(setting, admin);
        await AssertEndedAsync(setting, admin, cluster);
    }

    private static async Task AssertLimitedAsync(string setting, NpgsqlConnection admin)
    {
        const string Limited = """
            SELECT string_agg(concat_ws(' ', rolname, rolconnlimit, rolconfig), ', ' ORDER BY rolname) FROM pg_roles
            WHERE rolconnlimit >= 0 OR rolconfig IS NOT NULL
            """;
        const string Expected = "generous 50 {temp_file_limit=256MB}, viewer 20 {temp_file_limit=256MB}";
        await Eventually.HoldsAsync("the readers have limits", async () => await admin.ExecuteScalarAsync<string>(Limited) == Expected);
        await using NpgsqlConnection reader = await OpenAsync(setting, "viewer");
        string[] attempts =
        [
            "SELECT pg_try_advisory_lock(1)", "SELECT pg_advisory_xact_lock_shared(1, 2)", "SELECT lo_creat(-1)", "SELECT lo_create(0)",
            "SELECT lo_from_bytea(0, 'x')", "SELECT pg_logical_emit_message(false, 'a', 'b')", "SET temp_file_limit = -1",
            "ALTER ROLE viewer RESET temp_file_limit", "ALTER ROLE viewer CONNECTION LIMIT -1",
        ];
        await Assert.AllAsync(attempts, attempt => AssertRefusedAsync(() => reader.ExecuteAsync(attempt)));
        await AssertRefusedAsync(() => OpenAsync($"{setting};Database=postgres", "viewer"));
        await AssertRefusedAsync(() => OpenAsync($"{setting};Database=template1", "viewer"));
    }

    private static async Task AssertEndedAsync(string setting, NpgsqlConnection admin, SchedulerCluster cluster)
    {
        await using NpgsqlConnection blocker = await OpenAsync(setting, "viewer"), slow = await OpenAsync(setting, "viewer"),
            idle = await OpenAsync(setting, "viewer");
        await blocker.ExecuteAsync("BEGIN; SELECT FROM quorate.roll");
        await slow.ExecuteAsync("BEGIN; SELECT FROM quorate.attributes");

        // As a migration does. The scheduler ends the session that is in its way, and no other.
        Task migration = admin.ExecuteAsync("BEGIN; LOCK quorate.roll; COMMIT");
        await cluster.PassUntilAsync("the lock is granted", () => migration.IsCompleted);
        await migration;
        await Assert.ThrowsAnyAsync<NpgsqlException>(() => blocker.ExecuteAsync("SELECT 1"));
        Assert.Equal(1, await slow.ExecuteScalarAsync<int>("SELECT 1"));

        int process = slow.ProcessID;
        await admin.ExecuteAsync(ReaderRestrictions.Script().Replace("'1 minute'", "'0'", StringComparison.Ordinal));
        await admin.ExecuteAsync("SELECT quorate_limit_readers()");
        await Eventually.HoldsAsync("the long transaction has ended", async () =>
            await admin.ExecuteScalarAsync<long>("SELECT count(*) FROM pg_stat_activity WHERE pid = @process", new { process }) == 0);
        Assert.Equal(1, await idle.ExecuteScalarAsync<int>("SELECT 1"));
    }

    private static async Task AssertRefusedAsync(Func<Task> attempt) =>
        Assert.Equal(PostgresErrorCodes.InsufficientPrivilege, (await Assert.ThrowsAsync<PostgresException>(attempt)).SqlState);

    private static async Task<NpgsqlConnection> OpenAsync(string setting, string user)
    {
        NpgsqlConnection connection = new(new NpgsqlConnectionStringBuilder(setting) { Username = user, Pooling = false }.ConnectionString);
        await connection.OpenAsync();
        return connection;
    }
}
