using Microsoft.Extensions.Logging;
using Npgsql;
using Quorate.Hosting.Logging;

namespace Quorate.Hosting.Database;

/// <summary>Finds the primary among the hosts of a connection string.</summary>
/// <remarks>
/// Npgsql's own multi-host support tries hosts in order. A host that hangs delays connections again and again, and a replaced primary
/// that resumes is chosen again. Here all hosts are probed in parallel, and a primary on an older timeline is never used.
/// </remarks>
internal sealed class PrimaryLocator : IAsyncDisposable
{
    private static readonly TimeSpan SearchTimeout = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();
    private readonly PostgresHost[] _servers;
    private readonly Dictionary<long, long> _newestTimelines = [];
    private readonly OutageLog? _outage;

    public PrimaryLocator(string setting, TimeProvider time, ILogger? logger)
    {
        _outage = logger is null ? null : new OutageLog(logger, "The database", time);
        Setting = setting;
        string hosts = new NpgsqlConnectionStringBuilder(setting).Host ?? "";
        Hosts = [.. hosts.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).Distinct()];
        _servers = Hosts.Count switch
        {
            0 => throw new ArgumentException("Quorate:Database has an empty Host", nameof(setting)),
            1 => [],
            _ => [.. Hosts.Select(host => new PostgresHost(setting, host))],
        };
    }

    public string Setting { get; }

    public IReadOnlyList<string> Hosts { get; }

    /// <summary>Returns the host of the primary. A single host is returned without a probe.</summary>
    /// <exception cref="NpgsqlException">No host is the primary.</exception>
    public async ValueTask<string> FindAsync(CancellationToken cancellationToken)
    {
        if (Hosts is [var only])
        {
            return only;
        }
        Dictionary<PostgresHost, Task> probes;
        lock (_lock)
        {
            probes = _servers.ToDictionary(static server => server, static server => server.RefreshAsync());
        }
        using CancellationTokenSource timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(SearchTimeout);
        while (true)
        {
            PostgresHost[] pending = [.. _servers.Where(server => !probes[server].IsCompleted)];
            bool isOver = pending.Length == 0 || timeout.IsCancellationRequested;
            // A host that was never probed may be on a newer timeline.
            if ((isOver || pending.All(static server => server.Last is not null)) && Choose(pending) is { } primary)
            {
                _outage?.Succeeded();
                return primary.Name;
            }
            if (isOver)
            {
                throw NoPrimary(pending);
            }
            Task next = Task.WhenAny(pending.Select(server => probes[server]));
            await next.WaitAsync(timeout.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (PostgresHost server in _servers)
        {
            await server.DisposeAsync();
        }
    }

    private PostgresHost? Choose(PostgresHost[] pending)
    {
        lock (_lock)
        {
            foreach (PostgresHost.Role role in _servers.Select(static server => server.Last).OfType<PostgresHost.Role>())
            {
                _newestTimelines[role.System] = Math.Max(role.Timeline, _newestTimelines.GetValueOrDefault(role.System));
            }
            // Several addresses may lead to the primary. The first one is awaited, so that the choice does not alternate.
            PostgresHost? primary = _servers.FirstOrDefault(
                server => server.Last is { Timeline: > 0 } role && role.Timeline >= _newestTimelines.GetValueOrDefault(role.System));
            return primary is null || pending.Contains(primary) ? null : primary;
        }
    }

    private NpgsqlException NoPrimary(PostgresHost[] pending)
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
            { } role when !pending.Contains(server) => $"former primary on timeline {role.Timeline}",
            _ => "no response",
        });
        string reason = $"no PostgreSQL primary is available ({string.Join("; ", states)})";
        _outage?.Failed(reason).NoPrimary(reason);
        return new DatabaseUnavailableException(reason) { IsReported = _outage is not null };
    }
}
