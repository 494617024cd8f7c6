using Dapper;
using Npgsql;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Postgres;

/// <summary>A private PostgreSQL server that can be replicated, promoted, frozen and stopped. Quorate's user is unprivileged.</summary>
internal sealed class PostgresNode : IAsyncDisposable
{
    /// <summary>Prefix for commands that refuse to run as root.</summary>
    public static readonly string AsPostgres =
        Environment.IsPrivilegedProcess ? "setpriv --reuid=postgres --regid=postgres --clear-groups " : "";

    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-postgres-").FullName;
    private ServerProcess? _server;

    public int Port { get; } = FreePort.Find();

    public static string Setting(params PostgresNode[] nodes) =>
        $"Host={string.Join(',', nodes.Select(node => $"127.0.0.1:{node.Port}"))};Username=app;Database=postgres";

    public async Task CreatePrimaryAsync()
    {
        await CreateAsync("initdb -A trust -E UTF8 --locale=C");
        await QueryAsync<int>("CREATE ROLE app LOGIN; ALTER DATABASE postgres OWNER TO app");
    }

    public Task CreateStandbyAsync(PostgresNode primary) => CreateAsync($"pg_basebackup -h 127.0.0.1 -p {primary.Port} -R -c fast");

    public async Task StartAsync()
    {
        _server = ServerProcess.Start(
            _directory,
            $"{AsPostgres}{EnginePrograms.Postgres}/postgres -D {_directory}/data -p {Port} -k '' -c listen_addresses=127.0.0.1",
            "kill -CONT $server $(ps -o pid= --ppid $server); kill -INT $server", new Dictionary<string, string>());
        await Eventually.HoldsAsync("PostgreSQL accepts connections", async () => await Record.ExceptionAsync(
            () => QueryAsync<int>("SELECT 1")) is null);
    }

    public async Task StopAsync()
    {
        if (Interlocked.Exchange(ref _server, null) is { } server)
        {
            await server.DisposeAsync();
        }
    }

    /// <summary>Signals the postmaster and then its children, some of which may have exited.</summary>
    public Task SignalAsync(string signal) => ServerProcess.RunAsync(
        "/bin/bash", "-ec",
        $"read -r pid <{_directory}/data/postmaster.pid; kill -{signal} $pid; kill -{signal} $(ps -o pid= --ppid $pid) || true");

    public async Task PromoteAsync() => Assert.True(await QueryAsync<bool>("SELECT pg_promote()"));

    public async Task SetAsync(string name, string value)
    {
        await QueryAsync<int>($"ALTER SYSTEM SET {name} = '{value}'");
        await QueryAsync<bool>("SELECT pg_reload_conf()");
        await Eventually.HoldsAsync($"{name} is reloaded", async () => await QueryAsync<string>($"SHOW {name}") == value);
        // Commits wait for a standby only after the checkpointer has reloaded too.
        await QueryAsync<int>("CHECKPOINT;");
    }

    /// <summary>Runs a statement as the superuser.</summary>
    public async Task<T?> QueryAsync<T>(string statement)
    {
        await using NpgsqlConnection connection = new($"Host=127.0.0.1;Port={Port};Username=postgres;Pooling=false");
        return await connection.ExecuteScalarAsync<T>(statement);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        Directory.Delete(_directory, recursive: true);
    }

    private async Task CreateAsync(string command)
    {
        if (Environment.IsPrivilegedProcess)
        {
            await ServerProcess.RunAsync("chown", "postgres", _directory);
        }
        await ServerProcess.RunAsync("rm", "-rf", $"{_directory}/data");
        await ServerProcess.RunAsync(
            "/bin/sh", "-c", $"{AsPostgres}{EnginePrograms.Postgres}/{command} -D {_directory}/data -U postgres --no-sync");
        await StartAsync();
    }
}
