using System.Globalization;
using Npgsql;

namespace Quorate.Hosting.Database;

/// <summary>The timeouts and pool size of one kind of PostgreSQL session.</summary>
/// <param name="ConnectionsMax">Size of the pool; 0 for sessions that end when they are closed.</param>
/// <param name="ConnectSeconds">Timeout for connecting.</param>
/// <param name="CommandSeconds">Client-side timeout for a statement or commit.</param>
internal sealed record PostgresLimits(int ConnectionsMax, int ConnectSeconds, int CommandSeconds)
{
    private const int IdleInTransactionSecondsMax = 8;

    /// <summary>Each session is a server process of several megabytes, so those that a burst opened are closed soon.</summary>
    /// <remarks>Npgsql counts the idle sessions every 10 s. With only one count, it would close sessions that are in regular use.</remarks>
    private const int SurplusIdleSeconds = 30;

    /// <summary>Per session. Planning the periodic statements costs the server more than running them.</summary>
    private const int PreparedStatementsMax = 64;

    public static PostgresLimits Default { get; } = new(ConnectionsMax: 30, ConnectSeconds: 5, CommandSeconds: 12);

    /// <summary>A quorum replica needs several sessions only after an alarm has begun, which wakes all its pollers at once.</summary>
    public static PostgresLimits OfReplica { get; } = Default with { SessionsKept = 1 };

    /// <summary>Shown in <c>pg_stat_activity</c>.</summary>
    public string ApplicationName { get; init; } = "quorate";

    /// <summary>Sessions on a server that is silent for this long are closed, before their statements time out.</summary>
    public TimeSpan SilenceMax => TimeSpan.FromSeconds(CommandSeconds * 0.75);

    private int SessionsKept { get; init; } = 3;

    /// <summary>After this time without a statement the server ends a transaction, so that a frozen process frees its locks.</summary>
    private int IdleInTransactionMilliseconds => Math.Min(CommandSeconds, IdleInTransactionSecondsMax) * 1000;

    /// <summary>
    /// Statements rather than startup options, which PgBouncer refuses or ignores. The server times out before the client, so that a
    /// wait for a lock does not cost the connection. Keepalives do not detect a client that leaves a response unacknowledged.
    /// </summary>
    public string SetStatements => string.Create(CultureInfo.InvariantCulture, $"""
        SET statement_timeout = {CommandSeconds * 1000 * 5 / 6}; SET idle_in_transaction_session_timeout = {IdleInTransactionMilliseconds};
        SET idle_session_timeout = 0; SET client_min_messages = warning;
        SET tcp_keepalives_idle = 5; SET tcp_keepalives_interval = 2; SET tcp_keepalives_count = 3; SET tcp_user_timeout = 11000
        """);

    /// <summary>
    /// For lease renewals. On a single server that hangs, a statement takes its timeout plus two connection attempts for Npgsql's
    /// cancel request: 0.7 ttl in total, which leaves time for another renewal. The wait for the flush has its own, longer timeout.
    /// </summary>
    public static PostgresLimits ForLease(int connectionsMax, TimeSpan ttl) => new(
        connectionsMax,
        (int)Math.Clamp(ttl.TotalSeconds * 0.2, 2, Default.ConnectSeconds),
        (int)Math.Clamp(ttl.TotalSeconds * 0.3, 2, Default.CommandSeconds))
    {
        SessionsKept = 1,
    };

    /// <summary>The connection string for one of the hosts in <paramref name="setting"/>.</summary>
    public string ConnectionString(string setting, string host) => new NpgsqlConnectionStringBuilder(setting)
    {
        Host = host,
        TargetSessionAttributes = null,
        Options = null,
        Pooling = ConnectionsMax > 0,
        MaxPoolSize = Math.Max(ConnectionsMax, 1),
        // Npgsql would close the only session of a probe as surplus, however often it is used.
        MinPoolSize = ConnectionsMax == 1 ? 1 : Math.Min(ConnectionsMax / 2, SessionsKept),
        ConnectionIdleLifetime = SurplusIdleSeconds,
        MaxAutoPrepare = PreparedStatementsMax,
        NoResetOnClose = true,
        Timeout = ConnectSeconds,
        CommandTimeout = CommandSeconds,
        // Never read a result after a timeout: a commit whose wait for the standby was cancelled would report success.
        CancellationTimeout = -1,
        TcpKeepAlive = true,
        TcpKeepAliveTime = 5,
        TcpKeepAliveInterval = 2,
        IncludeErrorDetail = true,
        ApplicationName = ApplicationName,
    }.ConnectionString;
}
