using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Quorate.Contracts.V1;
using RabbitMQ.Client;

namespace Quorate.Client.Bus;

/// <summary>The queue of a subscription, and the channel that currently consumes it.</summary>
internal sealed class EventQueue(Brokers brokers, string prefix, string? name, Type wanted)
{
    private const int LengthMax = 10_000;
    private const ushort PrefetchCount = 100;
    private const int ExpiryMilliseconds = 24 * 60 * 60 * 1000;

    private readonly Dictionary<string, JsonTypeInfo> _exchanges = new JsonTypeInfo[]
    {
        BusJson.Default.ServiceTransitioned, BusJson.Default.MembershipChanged, BusJson.Default.CommandAnswered,
        BusJson.Default.FenceAttempted, BusJson.Default.MessageRaised, BusJson.Default.QuorumFormed, BusJson.Default.QuorumDissolved,
    }.Where(shape => wanted.IsAssignableFrom(shape.Type)).ToDictionary(shape => prefix + shape.Type.Name);

    private Deliveries _deliveries = new();
    private IChannel? _channel;
    private ulong? _unacknowledged;

    public bool IsDurable => name is not null;

    public async Task<bool> OpenAsync(CancellationToken cancellation)
    {
        await CloseAsync().ConfigureAwait(false);
        _deliveries = new Deliveries();
        _channel = await brokers.OpenAsync(DeclareAsync, cancellation).ConfigureAwait(false);
        return true;
    }

    /// <summary>Acknowledges the previous event and returns the next; null after the channel was closed or the queue deleted.</summary>
    public async Task<IEvent?> ReadAsync(CancellationToken cancellation)
    {
        while (true)
        {
            await AcknowledgeAsync().ConfigureAwait(false);
            // A durable queue delivers the messages of a closed channel again.
            if ((IsDurable && _channel is not { IsOpen: true })
                || await _deliveries.ReadAsync(cancellation).ConfigureAwait(false) is not { } delivery)
            {
                return null;
            }

            _unacknowledged = delivery.Tag;
            // An earlier subscriber may have bound the queue to other exchanges.
            if (_exchanges.TryGetValue(delivery.Exchange, out JsonTypeInfo? shape))
            {
                return Read(delivery, shape);
            }
        }
    }

    /// <summary>The type and the bounds of a subscriber's queue.</summary>
    public static Dictionary<string, object?> Arguments(bool isDurable)
    {
        // A queue that rejected messages when full would delay the cluster's own messages.
        Dictionary<string, object?> arguments = new()
        {
            ["x-queue-type"] = isDurable ? "quorum" : "classic", ["x-max-length"] = LengthMax, ["x-overflow"] = "drop-head",
        };
        if (isDurable)
        {
            // By default, RabbitMQ 4 drops a message that 20 subscribers in turn have prefetched and not acknowledged.
            arguments["x-delivery-limit"] = int.MaxValue;
        }

        return arguments;
    }

    public Task CloseAsync()
    {
        IChannel? channel = _channel;
        (_channel, _unacknowledged) = (null, null);
        return Brokers.CloseAsync(channel);
    }

    private async Task AcknowledgeAsync()
    {
        if (_unacknowledged is not { } tag || _channel is not { } channel)
        {
            return;
        }

        _unacknowledged = null;
        try
        {
            await channel.BasicAckAsync(tag, multiple: false).ConfigureAwait(false);
        }
        catch (Exception failure) when (Brokers.IsFailure(failure, CancellationToken.None))
        {
            // The channel is closed, which the next read reports.
        }
    }

    /// <summary>Runs at every connect, because a broker that loses power forgets its latest declarations.</summary>
    private async Task DeclareAsync(IChannel channel, string login, CancellationToken cancellation)
    {
        Dictionary<string, object?> arguments = Arguments(IsDurable);
        if (IsDurable)
        {
            arguments["x-expires"] = ExpiryMilliseconds;
        }

        QueueDeclareOk queue = await channel.QueueDeclareAsync(
            IsDurable ? prefix + name : "", durable: IsDurable, exclusive: !IsDurable, autoDelete: !IsDurable, arguments,
            cancellationToken: cancellation).ConfigureAwait(false);
        foreach (string exchange in _exchanges.Keys)
        {
            await channel.QueueBindAsync(queue.QueueName, exchange, "", cancellationToken: cancellation).ConfigureAwait(false);
        }

        await channel.BasicQosAsync(0, PrefetchCount, global: false, cancellation).ConfigureAwait(false);
        await _deliveries.ConsumeAsync(channel, queue.QueueName, autoAck: false, cancellation).ConfigureAwait(false);
    }

    private static IEvent Read(Delivery delivery, JsonTypeInfo shape)
    {
        try
        {
            using var envelope = JsonDocument.Parse(delivery.Body);
            return envelope.RootElement.GetProperty("message").Deserialize(shape) as IEvent
                ?? throw new JsonException("the message is null");
        }
        catch (Exception malformed) when (malformed is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            throw new QuorateException($"invalid event from {delivery.Exchange}: {malformed.Message}", malformed);
        }
    }
}
