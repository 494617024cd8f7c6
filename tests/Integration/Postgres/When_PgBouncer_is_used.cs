using System.Data.Common;
using Dapper;
using Npgsql;
using Quorate.Hosting.Database;
using Quorate.Hosting.Locks;
using Quorate.Hosting.Settings;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Hosting;

namespace Quorate.Tests.Integration.Postgres;

public sealed class When_PgBouncer_is_used(RealEngines servers) : IClassFixture<RealEngines>, IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-pgbouncer-").FullName;
    private readonly int _port = FreePort.Find();

    private string Setting => $"Host=127.0.0.1;Port={_port};Username=postgres;Database=quorate";

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task Session_mode_supports_transactions_locks_and_timeouts()
    {
        await using ServerProcess pooler = await StartAsync("session");
        await using LampHost lamps = await LampHost.StartAsync(new QuorateOptions { Database = Setting });
        IDistributedLock named = lamps.Database.Locks.CreateLock("test");

        await lamps.SwitchAsync("hall");

        await Eventually.HoldsAsync("the message is handled", () => !lamps.Reports.IsEmpty);
        await using (await named.AcquireAsync())
        {
            Assert.Null(await named.TryAcquireAsync());
        }
        await using IDistributedSynchronizationHandle again = await named.AcquireAsync(TimeSpan.FromSeconds(10));
        await using DbConnection connection = await lamps.Database.OpenAsync();
        Assert.Equal("10s", await connection.ExecuteScalarAsync<string>("SHOW statement_timeout"));
    }

    [Theory]
    [InlineData("transaction")]
    [InlineData("statement")]
    public async Task Other_modes_are_refused_by_name(string mode)
    {
        await using ServerProcess pooler = await StartAsync(mode);
        await using IDatabase database = DatabaseFactory.Create(Setting);

        Exception refusal = await Assert.ThrowsAsync<DatabaseForgetsException>(() => database.MigrateAsync("test", []));

        Assert.Matches("PgBouncer.*pool_mode = session", refusal.Message);
    }

    private async Task<ServerProcess> StartAsync(string mode)
    {
        NpgsqlConnectionStringBuilder server = new(await servers.NewPostgresDatabaseAsync());
        await File.WriteAllTextAsync($"{_directory}/pgbouncer.ini", $"""
            [databases]
            quorate = host={server.Host} port={server.Port} dbname={server.Database} user={server.Username}
            [pgbouncer]
            listen_addr = 127.0.0.1
            listen_port = {_port}
            unix_socket_dir =
            auth_type = any
            pool_mode = {mode}
            """);
        await ServerProcess.RunAsync("chmod", "-R", "a+rX", _directory);
        ServerProcess pooler = ServerProcess.Start(
            _directory, $"{PostgresNode.AsPostgres}/usr/sbin/pgbouncer pgbouncer.ini", "kill $server", new Dictionary<string, string>());
        await pooler.ListensAsync(_port, TimeSpan.FromSeconds(20));
        return pooler;
    }
}
