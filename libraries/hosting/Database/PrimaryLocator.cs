using Microsoft.Extensions.Logging;
using Npgsql;
using Quorate.Hosting.Logging;

namespace Quorate.Hosting.Database;

/// <summary>Follows the primary among the hosts of a connection string, from the first use on.</summary>
/// <remarks>
/// Npgsql's own multi-host support tries hosts in order. A host that hangs delays connections again and again, and a replaced primary
/// that resumes is chosen again. Here all hosts are probed in parallel, and a primary on an older timeline is never used.
/// </remarks>
internal sealed class PrimaryLocator : IAsyncDisposable
{
    private static readonly TimeSpan SearchTimeout = TimeSpan.FromSeconds(3);

    /// <summary>No session is opened on a primary that has been silent for this long.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(1);

    /// <summary>For this long after the loss of the primary, callers wait for the next one. Later ones fail at once.</summary>
    private static readonly TimeSpan FailoverTime = TimeSpan.FromSeconds(6);

    private readonly Lock _lock = new();
    private readonly PostgresHost[] _servers;
    private readonly Dictionary<long, long> _newestTimelines = [];
    private readonly OutageLog? _outage;
    private readonly PrimarySearch _search;
    private TaskCompletionSource? _changed;
    private volatile PostgresHost? _usable;
    private volatile PostgresHost? _lastPrimary;
    private long _lostAt;
    private bool _hasReviewedAll;

    public PrimaryLocator(PostgresLogin login, PrimarySearch search, TimeProvider time, ILogger? logger)
    {
        _search = search;
        _outage = logger is null ? null : new OutageLog(logger, "The database", time);
        Login = login;
        string hosts = new NpgsqlConnectionStringBuilder(login.Setting).Host ?? "";
        Hosts = [.. hosts.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).Distinct()];
        _servers = Hosts.Count switch
        {
            0 => throw new ArgumentException("Quorate:Database has an empty Host", nameof(login)),
            1 => [],
            _ => [.. Hosts.Select(host => new PostgresHost(login, host, search))],
        };
    }

    /// <summary>Raised after each probe and while one is overdue, with <see cref="LastPrimary"/>.</summary>
    public event Action<PostgresHost>? Reviewed;

    public PostgresLogin Login { get; }

    public IReadOnlyList<string> Hosts { get; }

    /// <summary>The newest primary that was found, whether or not it still responds. Null with a single host.</summary>
    public PostgresHost? LastPrimary => _lastPrimary;

    /// <summary>Returns the host of the primary. A single host is returned without a probe.</summary>
    /// <exception cref="NpgsqlException">No host is the primary.</exception>
    public async ValueTask<string> FindAsync(CancellationToken cancellationToken)
    {
        if (Hosts is [var only])
        {
            return only;
        }
        PostgresHost primary = _usable ?? await SearchAsync(cancellationToken);
        _outage?.Succeeded();
        return primary.Name;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (PostgresHost server in _servers)
        {
            await server.DisposeAsync();
        }
    }

    private async Task<PostgresHost> SearchAsync(CancellationToken cancellationToken)
    {
        using CancellationTokenSource timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(SearchTimeout);
        while (true)
        {
            Task changed;
            lock (_lock)
            {
                if (_changed is null)
                {
                    _changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                    Array.ForEach(_servers, server => server.Start(Review));
                }
                if (_usable is { } primary)
                {
                    return primary;
                }
                bool isFailingOver = _lastPrimary is not null && TimeProvider.System.GetElapsedTime(_lostAt) < FailoverTime;
                if (timeout.IsCancellationRequested || (!isFailingOver && _hasReviewedAll))
                {
                    throw NoPrimary();
                }
                changed = _changed.Task;
            }
            await changed.WaitAsync(timeout.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <returns>True while no primary can be used.</returns>
    private bool Review()
    {
        lock (_lock)
        {
            // A probe stores its result outside the lock. Read before the choice, this counts only results that the choice saw.
            _hasReviewedAll = _servers.All(static server => server.Last is not null);
            PostgresHost? primary = Choose();
            PostgresHost? usable = primary?.Silence < SilenceMax ? primary : null;
            if (usable is null && _usable is not null)
            {
                _lostAt = TimeProvider.System.GetTimestamp();
                Array.ForEach(_servers, static server => server.Hurry());
            }
            if (usable is null || (_search.IsDetector && usable.Silence > TimeSpan.Zero))
            {
                _search.Alarm.Raise();
            }

            (_lastPrimary, _usable) = (primary ?? _lastPrimary, usable);
            _changed?.SetResult();
            _changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            if (_lastPrimary is { } last)
            {
                Reviewed?.Invoke(last);
            }
            return usable is null;
        }
    }

    private PostgresHost? Choose()
    {
        foreach (PostgresHost.Role role in _servers.Select(static server => server.Last).OfType<PostgresHost.Role>())
        {
            _newestTimelines[role.System] = Math.Max(role.Timeline, _newestTimelines.GetValueOrDefault(role.System));
        }
        // A host that was never probed may be on a newer timeline. Of several addresses of the primary, the first one is used.
        return _servers.Any(static server => server.Last is null && server.Silence < 2 * SilenceMax) ? null : _servers.FirstOrDefault(
            server => server.Last is { Timeline: > 0 } role && role.Timeline >= _newestTimelines.GetValueOrDefault(role.System));
    }

    private NpgsqlException NoPrimary()
    {
        if (_servers.All(static server => server.Last?.Failure is PostgresException { IsTransient: false })
            && _servers[0].Last?.Failure is PostgresException refusal)
        {
            // A wrong password or database name fails as it does with one host.
            return refusal;
        }
        IEnumerable<string> states = _servers.Select(server => $"{server.Name}: " + server.Last switch
        {
            { Failure: { } failure } => failure.Message,
            { Timeline: 0 } => "standby",
            { } role when server.Silence < SilenceMax => $"former primary on timeline {role.Timeline}",
            _ => "no response",
        });
        string reason = $"no PostgreSQL primary is available ({string.Join("; ", states)})";
        _outage?.Failed(reason).NoPrimary(reason);
        return new DatabaseUnavailableException(reason) { IsReported = _outage is not null };
    }
}
