using System.Data.Common;
using System.Net.Sockets;
using Dapper;
using Npgsql;

namespace Quorate.Hosting.Database;

/// <summary>Probes the role of one of several PostgreSQL servers, on a connection of its own.</summary>
internal sealed class PostgresHost(string setting, string name) : IAsyncDisposable
{
    private const int ProbeIntervalMilliseconds = 1000;

    /// <summary>A WAL file name begins with the timeline, which grows with each promotion. No row on a standby.</summary>
    private const string Query = """
        SELECT system_identifier, CAST(CAST('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8) AS bit(32)) AS bigint)
        FROM pg_control_system() WHERE NOT pg_is_in_recovery()
        """;

    private static readonly PostgresLimits Limits =
        new(ConnectionsMax: 1, ConnectSeconds: 2, CommandSeconds: 2) { ApplicationName = "quorate probe" };

    private readonly NpgsqlDataSource _source = NpgsqlDataSource.Create(Limits.ConnectionString(setting, name));
    private Task? _probe;
    private long _probedAt;

    public string Name => name;

    /// <summary>The result of the last completed probe; null before the first.</summary>
    public Role? Last { get; private set; }

    /// <summary>Starts a probe unless one is in progress or recent. Not thread-safe.</summary>
    public Task RefreshAsync()
    {
        if (_probe is null || (_probe.IsCompleted && Environment.TickCount64 - _probedAt >= ProbeIntervalMilliseconds))
        {
            _probe = Task.Run(ProbeAsync);
        }
        return _probe;
    }

    public ValueTask DisposeAsync() => _source.DisposeAsync();

    private async Task ProbeAsync()
    {
        try
        {
            await using NpgsqlConnection connection = await _source.OpenConnectionAsync();
            (long system, long timeline) = await connection.QuerySingleOrDefaultAsync<(long, long)>(Query);
            Last = new Role(system, timeline, null);
        }
        catch (Exception failure) when (failure is DbException or TimeoutException or SocketException or IOException)
        {
            Last = new Role(0, 0, failure);
        }
        _probedAt = Environment.TickCount64;
    }

    /// <param name="System">Identifies the primary and all its physical copies.</param>
    /// <param name="Timeline">From 1 on a primary, otherwise 0.</param>
    /// <param name="Failure">Why the server did not respond.</param>
    public sealed record Role(long System, long Timeline, Exception? Failure);
}
