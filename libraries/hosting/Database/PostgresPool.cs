using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Dapper;
using Npgsql;

namespace Quorate.Hosting.Database;

/// <summary>Opens sessions on the current primary. Each new session is checked: after a failover another server responds.</summary>
internal sealed class PostgresPool : IAsyncDisposable
{
    private readonly PrimaryLocator _primary;
    private readonly PostgresLimits _limits;
    private readonly TimeProvider _time;
    private readonly Dictionary<string, Lazy<PostgresSessions>> _servers;
    private readonly ConditionalWeakTable<Socket, StrongBox<long>> _numbers = [];
    private long _sessions;

    public PostgresPool(PrimaryLocator primary, PostgresLimits limits, TimeProvider time)
    {
        (_primary, _limits, _time) = (primary, limits, time);
        _servers = primary.Hosts.ToDictionary(static host => host, host => new Lazy<PostgresSessions>(
            () => new PostgresSessions(primary.Login.Source(limits, host), host, InitializeAsync)));
        primary.Reviewed += AbortDeadSessions;
    }

    /// <inheritdoc cref="IDatabase.Sessions"/>
    public long Sessions => Interlocked.Read(ref _sessions);

    /// <summary>True once a session went through a connection pooler.</summary>
    public bool IsBehindPooler { get; private set; }

    public async Task<NpgsqlConnection> OpenAsync(CancellationToken cancellationToken) =>
        CommitConfirmation.Watch(await _servers[await _primary.FindAsync(cancellationToken)].Value.OpenAsync(cancellationToken));

    /// <summary><see cref="Sessions"/> as it was when the connection's session was opened.</summary>
    public long NumberOf(NpgsqlConnection connection) =>
        _numbers.TryGetValue(SessionSockets.Of(connection), out StrongBox<long>? number) ? number.Value : Sessions;

    public async ValueTask DisposeAsync()
    {
        _primary.Reviewed -= AbortDeadSessions;
        foreach (Lazy<PostgresSessions> server in _servers.Values.Where(static server => server.IsValueCreated))
        {
            await server.Value.DisposeAsync();
        }
    }

    /// <summary>Also sets the process's <see cref="DatabaseClock"/>, so that it follows a new primary from the first session on.</summary>
    /// <param name="connection">Of this pool.</param>
    /// <param name="more">Further statements.</param>
    public async Task<PostgresSettings> ReadSettingsAsync(NpgsqlConnection connection, string more = "")
    {
        long askedAt = _time.GetTimestamp();
        PostgresSettings server = await connection.QuerySingleAsync<PostgresSettings>(PostgresSettings.Query + more);
        if (!server.IsStandby)
        {
            (_time as DatabaseClock)?.Observe(DateTimeOffset.FromUnixTimeMilliseconds(server.Clock), askedAt);
        }
        return server;
    }

    /// <summary>Should a replaced primary become the primary again, it must be through new sessions (rule S14).</summary>
    private void AbortDeadSessions(PostgresHost primary)
    {
        foreach ((string host, Lazy<PostgresSessions> sessions) in _servers)
        {
            if (sessions.IsValueCreated && (host != primary.Name || primary.Silence >= _limits.SilenceMax))
            {
                sessions.Value.Abort();
            }
        }
    }

    private async Task InitializeAsync(NpgsqlConnection connection)
    {
        PostgresSettings server = await ReadSettingsAsync(connection, $"; SET quorate.in_use = 'on'; {_limits.SetStatements}");
        _numbers.Add(SessionSockets.Of(connection), new(Interlocked.Increment(ref _sessions)));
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
