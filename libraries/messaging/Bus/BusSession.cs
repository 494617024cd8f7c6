using System.Collections.Concurrent;
using MassTransit;
using MassTransit.RabbitMqTransport;
using MassTransit.Serialization;
using Microsoft.Extensions.Logging;
using Quorate.Contracts.V1;
using Quorate.Hosting.Access;
using Quorate.Hosting.Json;
using Quorate.Hosting.Logging;
using Quorate.Hosting.Settings;
using RabbitMQ.Client;

namespace Quorate.Hosting.Bus;

/// <summary>One MassTransit bus on one connection to one broker. After a failure it is replaced, never reconnected.</summary>
internal sealed class BusSession : IAsyncDisposable
{
    private static readonly TimeSpan StopWait = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan AbortWait = TimeSpan.FromMilliseconds(500);

    private readonly TaskCompletionSource<string> _failure = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentDictionary<string, HostReceiveEndpointHandle> _consuming = new(StringComparer.Ordinal);
    private readonly string _prefix;
    private readonly bool _areHintsTransient;
    private readonly BusStart _start;
    private IConnection? _connection;
    private string _login = "";
    private int _connects;

    /// <param name="options">The settings.</param>
    /// <param name="broker">Null for queues in memory.</param>
    /// <param name="loggers">For MassTransit's log.</param>
    public BusSession(QuorateOptions options, AmqpTcpEndpoint? broker, ILoggerFactory loggers)
    {
        (_prefix, _areHintsTransient, Broker) = (options.BusPrefix, options.BusHintsAreTransient, broker);
        SystemTextJsonMessageSerializer.Options = MessageJson.Bus;
        Late = new LateSends(Health, TimeProvider.System);
        LogContext.ConfigureCurrentLogContext(new TransportLoggerFactory(loggers, Failure));
        Control = broker is null
            ? MassTransit.Bus.Factory.CreateUsingInMemory(NameExchanges)
            : MassTransit.Bus.Factory.CreateUsingRabbitMq(configurator =>
            {
                _login = RabbitMqHost.Configure(configurator, options, broker, RefuseReconnectAsync);
                NameExchanges(configurator);
                if (IsOfNode)
                {
                    ImportedExchanges.ApplyToPublishes(configurator);
                }
            });
        Control.ConnectSendObserver(new RejectionObserver());
        Control.ConnectPublishObserver(new RejectionObserver());
        _start = new BusStart(token => Control.StartAsync(token), TimeProvider.System, loggers.CreateLogger<BusConnection>());
    }

    public IBusControl Control { get; }

    public AmqpTcpEndpoint? Broker { get; }

    public PublishHealth Health { get; } = new(TimeProvider.System);

    public LateSends Late { get; }

    /// <summary>Completes with the reason when the session must be replaced.</summary>
    public Task<string> Failure => _failure.Task;

    public bool IsUsable => _start.IsDone && !Failure.IsCompleted;

    private bool IsOfNode => NodeLogins.NodeOf(_login) is not null;

    public Task StartAsync() => _start.RunAsync();

    public void Fail(string reason) => _failure.TrySetResult(reason);

    /// <summary>Starts consuming a queue. The observer is notified only until this session fails.</summary>
    public HostReceiveEndpointHandle Consume(
        string queue, WatchedEndpoint observer, Action<IReceiveEndpointConfigurator> configure) =>
        _consuming[queue] = Control.ConnectReceiveEndpoint(queue, configurator =>
        {
            configurator.ConnectReceiveEndpointObserver(new ObserverUntil(Failure, observer, () => _consuming.TryRemove(queue, out _)));
            (configurator as IRabbitMqReceiveEndpointConfigurator)
                ?.ConfigureChannel(pipe => pipe.UseExecute(made => Watch(made, observer)));
            if (IsOfNode && configurator is IRabbitMqReceiveEndpointConfigurator rabbit)
            {
                rabbit.ConfigureChannel(pipe => pipe.UseFilter(new ImportedExchanges(_prefix)));
            }
            configure(configurator);
        });

    /// <summary>Sends to an exchange, or publishes by type when <paramref name="exchange"/> is null, and waits for the confirm.</summary>
    public Task SendAsync(
        object message, Type type, Guid messageId, string? exchange, bool isMandatory, CancellationToken cancellationToken) =>
        RejectionObserver.SendAsync(
            async (observe, token) =>
            {
                BusRoute? route = BusTraffic.Find(type);
                if (route is { IsBetweenNodes: true } && IsOfNode && exchange is not null)
                {
                    IConnection connection = _connection ?? throw new BusUnavailableException("no queue is connected yet");
                    await UndeclaredSend.SendAsync(connection, _login, message, _prefix + exchange.Split('?')[0], token);
                    return;
                }
                if (exchange is null)
                {
                    await Control.Publish(message, type, Pipe.Execute<PublishContext>(Prepare), token);
                    return;
                }
                // exchange:, never queue: - the latter declares the queue again with other arguments, which the broker refuses.
                string address = Broker is not null ? exchange : exchange.Split('?')[0];
                ISendEndpoint endpoint = await Control.GetSendEndpoint(new Uri($"exchange:{_prefix}{address}"));
                await endpoint.Send(message, type, Pipe.Execute<SendContext>(Prepare), token);

                void Prepare(SendContext context)
                {
                    observe(context);
                    context.MessageId = messageId;
                    context.Durable &= !(_areHintsTransient && message is NodeHeartbeat or NodeInventory or MembershipChanged);
                    if (context is RabbitMqSendContext rabbit)
                    {
                        rabbit.Mandatory = exchange is null ? rabbit.Mandatory : isMandatory;
                        // Not on commands, where it would make the daemon their author.
                        rabbit.BasicProperties.UserId = route is { IsFromNodes: true } ? _login : null;
                    }
                }
            },
            cancellationToken);

    /// <summary>Closes the connection without waiting for handlers, so that the broker redelivers their messages elsewhere.</summary>
    public async Task AbortAsync()
    {
        if (_connection is { IsOpen: true } connection)
        {
            // Best effort: the broker may not respond, and the transport may dispose the connection at the same time.
            await Task.Run(() => connection.AbortAsync(AbortWait)).WaitAsync(AbortWait)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _start.DisposeAsync();
        if (_start.IsDone)
        {
            using CancellationTokenSource timeout = new(Failure.IsCompleted ? AbortWait : StopWait);
            // WaitAsync as well: the transport does not check its token everywhere.
            await Control.StopAsync(timeout.Token).WaitAsync(timeout.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        Fail("the bus was stopped");
        await StopRemainingEndpointsAsync();
    }

    /// <summary>Stopping a bus skips the endpoints that have just lost their connection. They would retry and log forever.</summary>
    private async Task StopRemainingEndpointsAsync()
    {
        using CancellationTokenSource timeout = new(AbortWait);
        await Task.WhenAll(_consuming.Values.Select(endpoint => endpoint.StopAsync(timeout.Token))).WaitAsync(timeout.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private void NameExchanges(IBusFactoryConfigurator configurator)
    {
        // What messages have in common is no address of its own.
        configurator.Publish<ICommand>(static topology => topology.Exclude = true);
        configurator.Publish<IServiceCommand>(static topology => topology.Exclude = true);
        configurator.Publish<IEvent>(static topology => topology.Exclude = true);
        configurator.Publish<IQuery>(static topology => topology.Exclude = true);
        configurator.MessageTopology.SetEntityNameFormatter(new EntityNames(configurator.MessageTopology.EntityNameFormatter, _prefix));
    }

    private Task RefuseReconnectAsync(ConnectionFactory factory)
    {
        if (Interlocked.Increment(ref _connects) > 1)
        {
            Fail("the connection was closed");
            throw new RabbitMqConnectionException("this connection is being replaced");
        }
        return Task.CompletedTask;
    }

    private void Watch(ChannelContext channel, WatchedEndpoint endpoint)
    {
        channel.Channel.ChannelShutdownAsync += (_, shutdown) =>
        {
            if (shutdown.Initiator == ShutdownInitiator.Peer && !Failure.IsCompleted)
            {
                endpoint.Refused(shutdown.ReplyText);
            }
            return Task.CompletedTask;
        };
        IConnection connection = channel.ConnectionContext.Connection;
        if (Interlocked.Exchange(ref _connection, connection) is null)
        {
            connection.ConnectionShutdownAsync += (_, shutdown) =>
            {
                Fail(shutdown.ReplyText);
                return Task.CompletedTask;
            };
        }
    }

    private sealed class ObserverUntil(Task end, IReceiveEndpointObserver inner, Action onStopping) : IReceiveEndpointObserver
    {
        public Task Ready(ReceiveEndpointReady ready) => end.IsCompleted ? end : inner.Ready(ready);

        public Task Stopping(ReceiveEndpointStopping stopping)
        {
            onStopping();
            return end.IsCompleted ? end : inner.Stopping(stopping);
        }

        public Task Completed(ReceiveEndpointCompleted completed) => end.IsCompleted ? end : inner.Completed(completed);

        public Task Faulted(ReceiveEndpointFaulted faulted) => end.IsCompleted ? end : inner.Faulted(faulted);
    }
}
