using Npgsql;

namespace Quorate.Hosting.Database;

/// <summary>The sessions of one pool on one server.</summary>
internal sealed class PostgresSessions : IAsyncDisposable
{
    private readonly SessionSockets _sockets = new();
    private readonly NpgsqlDataSource _source;
    private readonly string _host;
    private CancellationTokenSource? _connecting;

    public PostgresSessions(NpgsqlDataSourceBuilder source, string host, Func<NpgsqlConnection, Task> initialize)
    {
        _host = host;
        _source = source
            .UsePhysicalConnectionInitializer(static _ => throw new NotSupportedException("use OpenAsync"), connection =>
            {
                _sockets.Add(connection);
                return initialize(connection);
            })
            .Build();
    }

    public async Task<NpgsqlConnection> OpenAsync(CancellationToken cancellationToken)
    {
        CancellationToken aborted = LazyInitializer.EnsureInitialized(ref _connecting, static () => new()).Token;
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, aborted);
        try
        {
            return await _source.OpenConnectionAsync(either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new DatabaseUnavailableException($"PostgreSQL at {_host} does not respond, or is no longer the primary");
        }
    }

    /// <summary>Ends all sessions and connection attempts without waiting for the server.</summary>
    public void Abort()
    {
        if (Interlocked.Exchange(ref _connecting, null) is { } connecting)
        {
            _ = connecting.CancelAsync(); // The attempts report their own failure.
            _sockets.Close();
            _source.Clear();
        }
    }

    public ValueTask DisposeAsync() => _source.DisposeAsync();
}
