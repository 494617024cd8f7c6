using MassTransit;
using MassTransit.Observables;
using Microsoft.Extensions.Logging;
using Quorate.Hosting.Logging;
using Quorate.Hosting.Settings;
using RabbitMQ.Client;

namespace Quorate.Hosting.Bus;

/// <summary>Keeps one working <see cref="BusSession"/> and moves the endpoints of this process to it.</summary>
/// <remarks>
/// A replica that consumes but cannot publish takes work away from healthy replicas. A session whose sends fail is therefore closed,
/// and its replacement consumes only after the broker has confirmed a publish. Timeouts here use the system clock, also in tests.
/// </remarks>
internal sealed class BusSupervisor : IAsyncDisposable
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(10);

    /// <summary>How long the outbox waits for this process's own queues to be bound after connecting.</summary>
    private static readonly TimeSpan BindWait = TimeSpan.FromSeconds(1);

    /// <summary>The same in a cluster, where nothing is sent before. Binding waits until the brokers have noticed a lost one.</summary>
    private static readonly TimeSpan ClusterBindWait = TimeSpan.FromSeconds(4);

    private readonly QuorateOptions _options;
    private readonly ILoggerFactory _loggers;
    private readonly ILogger _logger;
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly EndpointWatch _watch;
    private readonly Lazy<Task> _running;
    private volatile BusSession? _session;
    private volatile bool _isBinding;
    private OutageLog _outage;

    public BusSupervisor(QuorateOptions options, ILoggerFactory loggers)
    {
        (_options, _loggers, _logger) = (options, loggers, loggers.CreateLogger<BusConnection>());
        _outage = NewOutage();
        Brokers = new BrokerNodes(options);
        _watch = new EndpointWatch(_ => Task.FromResult(_session is { IsUsable: true }), TimeProvider.System, _logger);
        _running = new(() => Task.Run(() => RunAsync(_stop.Token)));
        if (options.Bus == "memory")
        {
            _session = NewSession(null);
        }
    }

    public BrokerNodes Brokers { get; }

    public SessionBackOff BackOff { get; } = new(TimeProvider.System);

    public ReceiveObservable Observers { get; } = new();

    /// <summary>The session to send on; null while there is none.</summary>
    /// <remarks>
    /// A RabbitMQ 3.10 channel that first publishes to a queue while its lost leader is still registered keeps that leader. Each later
    /// message for the queue blocks the whole channel for a connection timeout, and is rejected.
    /// </remarks>
    public BusSession? Session => _session is { IsUsable: true } session && !(_isBinding && IsCluster) ? session : null;

    private bool IsCluster => RabbitMqHost.IsCluster(_options);

    public bool IsReady => Session is not null && !_isBinding;

    /// <summary>Starts connecting, once. The task completes with the first working session.</summary>
    public Task StartAsync()
    {
        if (_session is { Broker: null } inMemory)
        {
            return inMemory.StartAsync();
        }
        _ = _running.Value; // awaited by DisposeAsync
        return _started.Task;
    }

    /// <summary>Consumes a queue on the current session and on every later one.</summary>
    public WatchedEndpoint Add(string queue, Action<IReceiveEndpointConfigurator> configure)
    {
        lock (_lock)
        {
            WatchedEndpoint endpoint = new(queue, watched => _session?.Consume(queue, watched, configure), TimeProvider.System);
            _watch.Add(endpoint);
            return endpoint;
        }
    }

    /// <summary>Replaces a session whose channel may have kept a lost queue leader. False if one was replaced a short time ago.</summary>
    public bool TryRenew(BusSession session, string reason)
    {
        lock (_lock)
        {
            if (!IsCluster || !session.IsUsable || !BackOff.TryRenew())
            {
                return false;
            }
            Brokers.Repeat();
        }
        session.Fail(reason);
        return true;
    }

    public void Remove(WatchedEndpoint endpoint) => _watch.Remove(endpoint);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        if (_running.IsValueCreated)
        {
            await _running.Value.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        await _watch.DisposeAsync();
        _started.TrySetCanceled();
        if (_session is { Broker: null } inMemory)
        {
            await inMemory.DisposeAsync();
        }
    }

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        _watch.Start();
        using PeriodicTimer attempts = new(RetryInterval);
        do
        {
            try
            {
                await RunSessionAsync(cancellationToken);
            }
            catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
            {
                // Every failure is retried: nothing else would reconnect this process.
                string reason = failure.GetBaseException().Message;
                BackOff.Failed();
                Detach(reason);
                _outage.Failed(reason).BrokerConnectFailed(reason);
            }
        }
        while (await attempts.WaitForNextTickAsync(cancellationToken));
    }

    private async Task RunSessionAsync(CancellationToken cancellationToken)
    {
        await using IConnection trial = await Brokers.ConnectAsync(RabbitMqHost.Factory(_options), cancellationToken);
        AmqpTcpEndpoint broker = trial.Endpoint;
        await using BusSession session = NewSession(broker);
        await VerifyAsync(session, trial, cancellationToken);
        await trial.AbortAsync(RetryInterval);
        _outage = NewOutage(); // The next line reports the end of the previous one.
        _logger.BrokerConnected(broker.HostName, broker.Port);
        await Attach(session).WaitAsync(IsCluster ? ClusterBindWait : BindWait, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _isBinding = false;
        _started.TrySetResult();

        string reason = await session.Failure.WaitAsync(cancellationToken);
        _logger.BrokerConnectionLost(broker.HostName, broker.Port, reason);
        BackOff.Replaced();
        Brokers.ReturnFrom(broker);
        Detach(reason);
        await session.AbortAsync();
    }

    /// <summary>Also ends with the trial connection, because MassTransit needs seconds to report the loss of its own.</summary>
    private async Task VerifyAsync(BusSession session, IConnection trial, CancellationToken cancellationToken)
    {
        trial.ConnectionShutdownAsync += (_, shutdown) =>
        {
            if (shutdown.Initiator != ShutdownInitiator.Application)
            {
                session.Fail("the connection ended before the broker confirmed a test message");
            }
            return Task.CompletedTask;
        };
        using CancellationTokenSource timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(StartTimeout);
        try
        {
            Task test = TestAsync(session, timeout.Token);
            await Task.WhenAny(test, session.Failure);
            await (test.IsCompleted ? Task.CompletedTask : timeout.CancelAsync());
            await test;
        }
        catch (OperationCanceledException)
        {
            session.Fail("the broker did not confirm a test message; check its memory and disk alarms");
            throw new BusUnavailableException(await session.Failure);
        }
    }

    private async Task TestAsync(BusSession session, CancellationToken cancellationToken)
    {
        await session.StartAsync().WaitAsync(cancellationToken);
        BusPing ping = new() { Sequence = 0 };
        string exchange = BusProbe.PublishExchange(_options);
        await session.SendAsync(ping, typeof(BusPing), Guid.NewGuid(), exchange, isMandatory: false, cancellationToken)
            .WaitAsync(cancellationToken);
    }

    private OutageLog NewOutage() => new(_logger, "The broker connection", TimeProvider.System);

    private BusSession NewSession(AmqpTcpEndpoint? broker)
    {
        BusSession session = new(_options, broker, _loggers);
        session.Control.ConnectReceiveObserver(Observers);
        return session;
    }

    private Task Attach(BusSession session)
    {
        lock (_lock)
        {
            _isBinding = true;
            _session = session;
            return Task.WhenAll(_watch.Endpoints.Select(static endpoint => endpoint.Attach()));
        }
    }

    private void Detach(string reason)
    {
        lock (_lock)
        {
            _session = null;
            foreach (WatchedEndpoint endpoint in _watch.Endpoints)
            {
                endpoint.Detach(reason);
            }
        }
    }
}
