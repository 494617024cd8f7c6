using Dapper;
using Npgsql;

namespace Quorate.Hosting.Database;

/// <summary>Opens sessions on the current primary. Each new session is checked: after a failover another server responds.</summary>
internal sealed class PostgresPool : IAsyncDisposable
{
    private readonly PrimaryLocator _primary;
    private readonly PostgresLimits _limits;
    private readonly Dictionary<string, Lazy<NpgsqlDataSource>> _sources;
    private string? _lastHost;
    private long _sessions;

    public PostgresPool(PrimaryLocator primary, PostgresLimits limits)
    {
        (_primary, _limits) = (primary, limits);
        _sources = primary.Hosts.ToDictionary(static host => host, host => new Lazy<NpgsqlDataSource>(() => Source(host)));
    }

    /// <inheritdoc cref="IDatabase.Sessions"/>
    public long Sessions => Interlocked.Read(ref _sessions);

    /// <summary>True once a session went through a connection pooler.</summary>
    public bool IsBehindPooler { get; private set; }

    public async Task<NpgsqlConnection> OpenAsync(CancellationToken cancellationToken)
    {
        string host = await _primary.FindAsync(cancellationToken);
        if (Interlocked.Exchange(ref _lastHost, host) is { } previous && previous != host)
        {
            // Should that host become the primary again, it must be through new sessions (rule S14).
            _sources[previous].Value.Clear();
        }
        return CommitConfirmation.Watch(await _sources[host].Value.OpenConnectionAsync(cancellationToken));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (Lazy<NpgsqlDataSource> source in _sources.Values.Where(static source => source.IsValueCreated))
        {
            await source.Value.DisposeAsync();
        }
    }

    private NpgsqlDataSource Source(string host) => new NpgsqlDataSourceBuilder(_limits.ConnectionString(_primary.Setting, host))
        .UsePhysicalConnectionInitializer(static _ => throw new NotSupportedException("use OpenAsync"), InitializeAsync)
        .Build();

    private async Task InitializeAsync(NpgsqlConnection connection)
    {
        PostgresSettings server = await connection.QuerySingleAsync<PostgresSettings>(
            $"{PostgresSettings.Query}; SET quorate.in_use = 'on'; {_limits.SetStatements}");
        Interlocked.Increment(ref _sessions);
        IsBehindPooler |= server.Backend != connection.ProcessID;
        if (server.IsShared)
        {
            throw new DatabaseForgetsException(
                "PgBouncer or another pooler shares PostgreSQL sessions between clients, which breaks locks and failover detection: "
                + "set pool_mode = session and server_reset_query = DISCARD ALL, or connect to PostgreSQL directly");
        }
        if (server.IsStandby)
        {
            throw new DatabaseUnavailableException(
                $"PostgreSQL at {connection.Host}:{connection.Port} is a standby: list all servers in Quorate:Database (Host=a,b,c)");
        }
        if (server.DurabilityProblem is { } problem)
        {
            throw new DatabaseForgetsException(problem);
        }
    }
}
