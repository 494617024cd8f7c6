using System.Threading.Channels;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace Quorate.Client.Bus;

/// <summary>Receives the messages of one queue. The channel's prefetch count, or the single response, bounds their number.</summary>
internal sealed class Deliveries
{
    private readonly Channel<Delivery> _received = Channel.CreateUnbounded<Delivery>();

    public Task ConsumeAsync(IChannel channel, string queue, bool autoAck, CancellationToken cancellation)
    {
        AsyncEventingBasicConsumer consumer = new(channel);
        consumer.ReceivedAsync += (_, message) =>
        {
            _received.Writer.TryWrite(
                new Delivery(message.DeliveryTag, message.Exchange, message.BasicProperties.Type, message.Body.ToArray()));
            return Task.CompletedTask;
        };
        consumer.UnregisteredAsync += EndAsync;
        channel.ChannelShutdownAsync += EndAsync;
        return channel.BasicConsumeAsync(queue, autoAck, consumer, cancellation);
    }

    /// <summary>The next message; null after the channel was closed or the queue deleted.</summary>
    public async Task<Delivery?> ReadAsync(CancellationToken cancellation) =>
        await _received.Reader.WaitToReadAsync(cancellation).ConfigureAwait(false) && _received.Reader.TryRead(out Delivery? next)
            ? next
            : null;

    private Task EndAsync(object sender, AsyncEventArgs reason)
    {
        _received.Writer.TryComplete();
        return Task.CompletedTask;
    }
}

internal sealed record Delivery(ulong Tag, string Exchange, string? Type, byte[] Body);
