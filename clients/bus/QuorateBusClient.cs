using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using RabbitMQ.Client;

namespace Quorate.Client.Bus;

/// <summary>
/// A client that reaches the cluster through its RabbitMQ brokers. If one broker fails, it uses the next. Messages carry the login as
/// their <c>user_id</c>, which the broker verifies and the cluster records as the author.
/// </summary>
public sealed class QuorateBusClient : QuorateClient
{
    private const string DirectReplyQueue = "amq.rabbitmq.reply-to";

    /// <summary>The cluster remembers 16 reply addresses for a command, which then cover the default command timeout.</summary>
    internal static readonly TimeSpan ResendInterval = TimeSpan.FromSeconds(20);

    private readonly Brokers _brokers;
    private readonly string _prefix;
    private readonly string? _token;

    /// <summary>Creates a client. It connects at the first request.</summary>
    /// <param name="addresses">The brokers, such as <c>amqps://operator:PASSWORD@alpha:5681</c>, in order of preference.</param>
    /// <param name="options">The bus prefix, the certificate authority and the timeouts.</param>
    /// <exception cref="ArgumentException">There is no address, or an address is malformed.</exception>
    public QuorateBusClient(IEnumerable<string> addresses, BusOptions? options = null)
        : base(options ??= new BusOptions())
    {
        _brokers = new Brokers(addresses, options);
        (_prefix, _token) = (options.Prefix ?? "", options.Token);
    }

    /// <summary>Subscribes to events. Every event that is published after this method returns is delivered.</summary>
    /// <typeparam name="T">One event, such as <see cref="ServiceTransitioned"/>, or <see cref="IEvent"/> for all.</typeparam>
    /// <param name="queue">
    /// The name of a durable queue after the bus prefix, such as <c>operator.deploy</c>. It keeps up to 10,000 events while the subscriber
    /// is disconnected, and is deleted after a day without one. Null uses a temporary queue, which does not survive its connection.
    /// </param>
    /// <param name="cancellationToken">Cancels the attempt to subscribe.</param>
    public async Task<EventSubscription<T>> SubscribeAsync<T>(string? queue = null, CancellationToken cancellationToken = default)
        where T : IEvent
    {
        if (queue is "")
        {
            throw new ArgumentException("the queue name is empty; pass null for a temporary queue", nameof(queue));
        }

        EventQueue source = new(_brokers, _prefix, queue, typeof(T));
        Task<bool> OpenAsync(CancellationToken token) => RetryAsync(source.OpenAsync, Options.RetryTimeout, token);
        await OpenAsync(cancellationToken).ConfigureAwait(false);
        return new EventSubscription<T>(source, OpenAsync);
    }

    /// <inheritdoc/>
    public override ValueTask DisposeAsync() => _brokers.DisposeAsync();

    /// <inheritdoc/>
    protected override async Task<object> QueryOnceAsync(IQuery query, CancellationToken cancellationToken)
    {
        string name = query.GetType().Name;
        Delivery response = await RequestAsync(query, Options.RequestTimeout, cancellationToken).ConfigureAwait(false)
            ?? throw new ClusterUnavailableException(
                $"no response to {name} within {Options.RequestTimeout.TotalSeconds:0.#} s; check the schedulers");
        return (response.Type, query) switch
        {
            (nameof(NotFound), _) => throw QueryErrors.Of(query, Read(response, BusJson.Default.NotFound)),
            (nameof(CommandAnswered), _) => throw QueryErrors.Of(query, Read(response, BusJson.Default.CommandAnswered)),
            (_, GetCluster) => Read(response, BusJson.Default.ClusterView),
            (_, GetService) => Read(response, BusJson.Default.ServiceView),
            _ => Read(response, BusJson.Default.ServiceHistory),
        };
    }

    /// <inheritdoc/>
    protected override async Task<CommandResult?> SendOnceAsync(ICommand command, CancellationToken cancellationToken)
    {
        if (await RequestAsync(command, ResendInterval, cancellationToken).ConfigureAwait(false) is not { } response)
        {
            return null;
        }

        CommandAnswered answer = Read(response, BusJson.Default.CommandAnswered);
        if (answer is { Operation: "", Result: ResultCode.Permission })
        {
            throw new AccessDeniedException($"the cluster denied permission ({string.Join("; ", answer.Reasons)})");
        }

        // This response means that the message was parked. The command takes effect if an operator replays it.
        return answer is { Operation: "", Result: ResultCode.Fail, IsRefused: false }
            ? throw new OutcomeUnknownException(command.RequestId, string.Join("; ", answer.Reasons))
            : new CommandResult
            {
                RequestId = command.RequestId,
                Operation = answer.Operation.Length == 0 ? null : answer.Operation,
                Code = answer.Result,
                Owner = answer.Owner,
                Reasons = answer.Reasons,
                Changed = answer.Changed,
                Version = answer.Version,
                OldVersion = answer.OldVersion,
            };
    }

    /// <summary>Publishes a message and returns the response, or null if none arrives in time.</summary>
    /// <remarks>Each request has its own channel, so that an error or a late response cannot affect another request.</remarks>
    private async Task<Delivery?> RequestAsync(object message, TimeSpan wait, CancellationToken cancellation)
    {
        Type type = message.GetType();
        JsonTypeInfo shape = BusJson.Default.GetTypeInfo(type)
            ?? throw new ArgumentException($"{type.Name} is not a command of the cluster", nameof(message));
        byte[] body = JsonSerializer.SerializeToUtf8Bytes(message, shape);
        Deliveries responses = new();
        IChannel channel = await _brokers.OpenAsync(PublishAsync, cancellation).ConfigureAwait(false);
        using var bound = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        bound.CancelAfter(wait);
        try
        {
            return await responses.ReadAsync(bound.Token).ConfigureAwait(false)
                ?? throw new ClusterUnavailableException($"the broker connection ended: {channel.CloseReason?.ReplyText}");
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return null;
        }
        finally
        {
            await Brokers.CloseAsync(channel).ConfigureAwait(false);
        }

        async Task PublishAsync(IChannel opened, string login, CancellationToken token)
        {
            BasicProperties properties = new()
            {
                ContentType = "application/json", ReplyTo = DirectReplyQueue, UserId = login, Persistent = message is ICommand,
            };
            bool hasToken = _token is not null && message is ICommand;
            properties.Headers = !hasToken ? null : new Dictionary<string, object?>
            {
                [QueueNames.TokenHeader] = _token, ["MT-MessageType"] = $"urn:message:{type.Namespace}:{type.Name}",
            };
            string exchange = _prefix + (hasToken ? QueueNames.SchedulerResponders : type.Name);
            await responses.ConsumeAsync(opened, DirectReplyQueue, autoAck: true, token).ConfigureAwait(false);
            await opened.BasicPublishAsync(exchange, "", mandatory: true, properties, body, token).ConfigureAwait(false);
        }
    }

    private static T Read<T>(Delivery response, JsonTypeInfo<T> shape)
    {
        try
        {
            return JsonSerializer.Deserialize(response.Body, shape) ?? throw new JsonException("the body is null");
        }
        catch (JsonException malformed)
        {
            throw new QuorateException($"invalid {typeof(T).Name} from the cluster: {malformed.Message}", malformed);
        }
    }
}
