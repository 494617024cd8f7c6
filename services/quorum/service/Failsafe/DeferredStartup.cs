using System.Data.Common;
using Quorate.Hosting.Database;
using Quorate.Hosting.Logging;

namespace Quorate.Quorum.Service.Failsafe;

/// <summary>Runs the replica's hosted services, and starts them after the web server when the replica has leases to extend.</summary>
/// <remarks>
/// The host starts the web server last, and the services before it wait for the database and the broker. A replica that restarts during
/// an outage has to respond to heartbeats at once, and for as long as the outage lasts (rule S15).
/// </remarks>
internal sealed class DeferredStartup(
    [FromKeyedServices(DeferredStartup.Key)] IEnumerable<IHostedService> services, FailsafeResponder failsafe, TimeProvider time,
    ILogger<DeferredStartup> logger) : BackgroundService, IHostedLifecycleService
{
    private const string Key = "deferred";

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly OutageLog _outage = new(logger, "Startup", time);
    private readonly bool _isDeferred = failsafe.HasLeasesToExtend;
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Takes over the hosted services that were registered at index <paramref name="first"/> and later.</summary>
    public static void Add(IServiceCollection services, int first)
    {
        for (int index = first; index < services.Count; index++)
        {
            ServiceDescriptor hosted = services[index];
            if (hosted.ServiceType == typeof(IHostedService))
            {
                services[index] = hosted switch
                {
                    { ImplementationType: { } type } => ServiceDescriptor.KeyedSingleton(hosted.ServiceType, Key, type),
                    { ImplementationFactory: { } create } =>
                        ServiceDescriptor.KeyedSingleton(hosted.ServiceType, Key, (provider, _) => create(provider)),
                    _ => hosted,
                };
            }
        }

        services.AddHostedService<DeferredStartup>();
    }

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        if (!_isDeferred)
        {
            await StartAllAsync(cancellationToken);
        }

        await base.StartAsync(cancellationToken);
    }

    public Task StartedAsync(CancellationToken cancellationToken) => _isDeferred ? StartAllAsync(cancellationToken) : Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        List<Task> stops = [];
        foreach (IHostedService service in services.Reverse())
        {
            stops.Add(service.StopAsync(cancellationToken));
            await stops[^1].ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await Task.WhenAll(stops);
    }

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Passes the failure of a background service on to the host, which then stops.</summary>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            await _started.Task.WaitAsync(stoppingToken);
            IEnumerable<Task> running = services.OfType<BackgroundService>().Select(service => service.ExecuteTask).OfType<Task>();
            await foreach (Task ended in Task.WhenEach(running).WithCancellation(stoppingToken))
            {
                await ended;
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The host is stopping.
        }
    }

    private async Task StartAllAsync(CancellationToken cancellationToken)
    {
        foreach (IHostedService service in services)
        {
            while (!await TryStartAsync(service, cancellationToken))
            {
                await Task.Delay(RetryInterval, time, cancellationToken);
            }
        }

        _started.SetResult();
    }

    // These retries have no bound, because an exit would end the extensions.
    private async Task<bool> TryStartAsync(IHostedService service, CancellationToken cancellationToken)
    {
        try
        {
            await service.StartAsync(cancellationToken);
            _outage.Succeeded();
            return true;
        }
        catch (Exception failure) when (_isDeferred && failure is DbException or TimeoutException or DatabaseForgetsException)
        {
            _outage.Failed(failure.GetType().Name).StartupAwaitsDatabase(failure.Message);
            return false;
        }
    }
}
