using MassTransit;
using Microsoft.Extensions.Logging;
using Quorate.Hosting.Timing;

namespace Quorate.Hosting.Bus;

/// <summary>
/// Restarts endpoints that do not consume although the connection works, for example after the broker refused a queue declaration.
/// </summary>
internal sealed class EndpointWatch(Func<CancellationToken, Task<bool>> isReachable, TimeProvider time, ILogger logger) : IAsyncDisposable
{
    /// <summary>How long an endpoint may take to connect by itself once the broker is back.</summary>
    internal static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(10);

    /// <summary>The limit for a transport that is still declaring its queue. A restart would make a slow broker repeat that.</summary>
    public static readonly TimeSpan StartTimeMax = TimeSpan.FromSeconds(40);

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly List<WatchedEndpoint> _endpoints = [];
    private readonly CancellationTokenSource _stop = new();
    private Task _watching = Task.CompletedTask;

    public IReadOnlyList<WatchedEndpoint> Endpoints
    {
        get
        {
            lock (_lock)
            {
                return [.. _endpoints];
            }
        }
    }

    public void Add(WatchedEndpoint endpoint)
    {
        lock (_lock)
        {
            _endpoints.Add(endpoint);
        }
    }

    public void Remove(WatchedEndpoint endpoint)
    {
        lock (_lock)
        {
            _endpoints.Remove(endpoint);
        }
    }

    public void Start() =>
        _watching = Task.Run(() => new PeriodicLoop(time) { PausesFirst = true }.EveryAsync(Interval, LookAsync, _stop.Token));

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    /// <summary>Looks once.</summary>
    internal async Task LookAsync(CancellationToken cancellationToken)
    {
        WatchedEndpoint[] silent = [.. Endpoints.Where(endpoint => endpoint.IsOverdue)];
        if (silent.Length == 0 || !await IsReachableAsync(cancellationToken))
        {
            return;
        }
        foreach (WatchedEndpoint endpoint in silent)
        {
            if (endpoint.Silence is not { } silence || !endpoint.IsOverdue)
            {
                continue; // It came back meanwhile, or moved to a new connection.
            }
            try
            {
                logger.EndpointStartedAnew(endpoint.Queue, silence.TotalSeconds);
                await endpoint.RestartAsync(cancellationToken);
            }
            catch (Exception failure) when (failure is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
            {
                // Whatever the transport throws: it is tried again after the same silence.
                logger.EndpointNotStarted(endpoint.Queue, failure.Message);
            }
        }
    }

    private async Task<bool> IsReachableAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await isReachable(cancellationToken);
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            // Whatever it is, it must not end the watch: nobody else would start an endpoint anew.
            logger.BrokerNotAsked(failure.Message);
            return false;
        }
    }
}
