using MassTransit;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Hosting.Access;
using Quorate.Hosting.Logging;
using Quorate.Hosting.Replies;
using Quorate.Hosting.Settings;
using AmqpTcpEndpoint = RabbitMQ.Client.AmqpTcpEndpoint;
using PublishException = RabbitMQ.Client.Exceptions.PublishException;

namespace Quorate.Hosting.Bus;

/// <summary>
/// The bus of a process: RabbitMQ, or queues in memory. Several hosts in one process (the demo) share one by handing it to
/// <c>AddQuorateBus</c>; whoever called <see cref="Create"/> disposes it.
/// </summary>
public sealed class BusConnection : IAsyncDisposable
{
    private readonly BusSupervisor _supervisor;
    private readonly ILogger _logger;
    private readonly ReplyChannel _replies;
    private readonly OutageLog _rejections;

    private BusConnection(QuorateOptions options, ILoggerFactory loggers)
    {
        Options = options;
        _logger = loggers.CreateLogger<BusConnection>();
        _supervisor = new BusSupervisor(options, loggers);
        Senders = new SenderCheck(new UpgradeGate(options.BusPrefix, TimeProvider.System));
        _replies = new ReplyChannel(options);
        _rejections = new OutageLog(_logger, "Publishing to all queues", TimeProvider.System);
    }

    /// <summary>True when a message handed over now would be with the broker at once.</summary>
    public bool IsReady => _supervisor.IsReady;

    internal QuorateOptions Options { get; }

    internal SenderCheck Senders { get; }

    internal bool IsRabbitMq => Options.Bus != "memory";

    /// <summary>The broker or proxy of the current connection; null without one.</summary>
    internal AmqpTcpEndpoint? Broker => _supervisor.Session?.Broker;

    /// <summary>Completes when the current connection fails; null without one.</summary>
    internal Task? Failure => _supervisor.Session?.Failure;

    /// <summary>Makes the bus that <c>Quorate:Bus</c> names. Connects when the first host starts.</summary>
    public static BusConnection Create(QuorateOptions options, ILoggerFactory? loggers = null)
    {
        QuorateSettings.Check(options);
        return new BusConnection(options, loggers ?? NullLoggerFactory.Instance);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _supervisor.DisposeAsync();
        await _replies.DisposeAsync();
    }

    /// <summary>Begins to connect, once; the task ends when the broker answered.</summary>
    internal Task StartAsync() => _supervisor.StartAsync();

    /// <summary>Adds a receive endpoint; it starts with the bus, or at once when the bus runs.</summary>
    internal WatchedEndpoint Connect(string queue, Action<IReceiveEndpointConfigurator> configure) =>
        _supervisor.Add(Prefixed(queue), configure);

    /// <summary>Ends an endpoint.</summary>
    internal async Task DisconnectAsync(WatchedEndpoint endpoint, CancellationToken cancellationToken)
    {
        _supervisor.Remove(endpoint);
        using (endpoint)
        {
            await endpoint.StopAsync(cancellationToken);
        }
    }

    /// <summary>Closes the connection to the broker, and opens another.</summary>
    internal void Replace(string reason) => _supervisor.Session?.Fail(reason);

    internal ConnectHandle Observe(IReceiveObserver observer) => _supervisor.Observers.Connect(observer);

    internal string Prefixed(string name) => Options.BusPrefix + name;

    /// <summary>Hands a message to the broker and waits until it confirmed.</summary>
    /// <returns>False when it was for one queue and the broker gave it back, because that is not there. In memory nobody gives anything back.</returns>
    /// <exception cref="BusUnavailableException">It did not, in that time.</exception>
    internal async Task<bool> DeliverAsync(
        object message, Type type, Guid messageId, string? exchange, TimeSpan longest, CancellationToken cancellationToken)
    {
        try
        {
            await SendAsync(message, type, messageId, exchange, isMandatory: true, longest, cancellationToken);
            return true;
        }
        catch (MessageReturnedException)
        {
            return false;
        }
    }

    /// <summary>Answers whoever asked, and waits until the broker confirmed.</summary>
    /// <returns>False when the queue to answer to is gone.</returns>
    /// <exception cref="BusUnavailableException">The broker did not confirm in that time.</exception>
    internal async Task<bool> ReplyAsync(
        object message, Type type, Guid messageId, ReplyAddress to, TimeSpan longest, CancellationToken cancellationToken)
    {
        bool isThere = true;
        await ConfirmedAsync(
            RequireSession(), async token => isThere = await ReplyAsync(message, type, messageId, to, token), longest, cancellationToken);
        return isThere;
    }

    private static async Task ConfirmedAsync(
        BusSession session, Func<CancellationToken, Task> send, TimeSpan longest, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(longest);
        try
        {
            // WaitAsync as well: while it reconnects, the transport looks at its token late.
            await send(limit.Token).WaitAsync(longest, cancellationToken);
        }
        catch (Exception failure) when (failure is OperationCanceledException or TimeoutException && !cancellationToken.IsCancellationRequested)
        {
            throw new BusUnavailableException($"no confirmation from the broker within {longest.TotalSeconds} s", failure);
        }
        catch (MessageReturnedException)
        {
            // The broker is there, and says that the queue is not.
            throw;
        }
        catch (Exception failure)
            when (RabbitMqHost.IsOutage(failure) || (!session.IsUsable && failure is not OperationCanceledException))
        {
            // A connection that closes during a send can cause any exception; that is not a fault of the message.
            throw new BusUnavailableException(failure.Message, failure);
        }
    }

    /// <summary>The same, for messages that may be lost.</summary>
    /// <returns>False when the broker did not take it within two seconds.</returns>
    internal async Task<bool> TryDeliverAsync(object message, Type type, string? exchange, CancellationToken cancellationToken)
    {
        try
        {
            await SendAsync(message, type, Guid.NewGuid(), exchange, isMandatory: false, BusSender.LongestWait, cancellationToken);
            return true;
        }
        catch (BusUnavailableException)
        {
            return false;
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            // Whoever says what may be lost must not end over it.
            _logger.NotSent(type.Name, $"{failure.GetType().Name}: {failure.Message}");
            return false;
        }
    }

    private async Task<bool> ReplyAsync(object message, Type type, Guid messageId, ReplyAddress to, CancellationToken cancellationToken)
    {
        BusSession session = RequireSession();
        if (session.Broker is { } broker)
        {
            return await _replies.SendAsync(broker, message, type, messageId, to, cancellationToken);
        }
        ISendEndpoint endpoint = await session.Control.GetSendEndpoint(new Uri($"exchange:{to.Address}"));
        await endpoint.Send(
            message, type,
            Pipe.Execute<SendContext>(context =>
            {
                context.MessageId = messageId;
                context.RequestId = to.ClientRequest;
            }),
            cancellationToken);
        return true;
    }

    private async Task SendAsync(
        object message, Type type, Guid messageId, string? exchange, bool isMandatory, TimeSpan longest, CancellationToken ct)
    {
        BusSession session = RequireSession();
        long began = TimeProvider.System.GetTimestamp();
        object key = isMandatory ? messageId : (message, exchange); // A message that may be lost has a new id in each attempt.
        Task? sending = null;
        try
        {
            bool hasOneActiveBroker = Options.BusNodesAreProxies || Options.BusNodesAreStandbys;
            await ConfirmedAsync(session, hasOneActiveBroker ? SendOrResumeAsync : SendOnceAsync, longest, ct);
            session.Health.Responded();
        }
        catch (BusUnavailableException failure) when (failure.InnerException is PublishException)
        {
            session.Health.Responded();
            // RabbitMQ 4 keeps the exclusive queues of a lost broker bound and rejects every message routed to one, although all other
            // queues receive it. Retrying would repeat the message, and delay those behind it, until that broker returns.
            if (await _supervisor.Brokers.IsAnyDownAsync().WaitAsync(ct)
                ? _supervisor.TryRenew(session, "a message was rejected while a broker is down")
                : exchange is not null || !BusTraffic.HasSubscribers(type))
            {
                throw;
            }

            // Nor does an event wait for a full queue. If that is one of Quorate's own, its reader asks again (rule S13).
            _rejections.Failed(type.Name).MessageRejected(type.Name);
        }
        catch (BusUnavailableException failure) when (IsRabbitMq)
        {
            string reason = $"cannot publish: {failure.Message}";
            session.Late.Keep(key, sending);
            _supervisor.BackOff.Failed();
            if (!_supervisor.TryRenew(session, reason) && session.Health.Failed(began, FailureTimeOf(session)))
            {
                session.Fail(reason);
            }
            throw;
        }

        Task SendOnceAsync(CancellationToken token) => session.SendAsync(message, type, messageId, exchange, isMandatory, token);

        Task SendOrResumeAsync(CancellationToken _) => sending = session.Late.SendAsync(key, SendOnceAsync);
    }

    /// <summary>This machine's proxy ends the sessions to a lost broker. A new one would only reach the same slow broker.</summary>
    private TimeSpan FailureTimeOf(BusSession session) =>
        Options.BusNodesAreProxies && session.Broker is { } broker && RabbitMqHost.IsLocal(Options, broker)
            ? SessionBackOff.FailureTimeMax
            : _supervisor.BackOff.FailureTime;

    private BusSession RequireSession() => _supervisor.Session ?? throw new BusUnavailableException("not connected to the broker");
}
