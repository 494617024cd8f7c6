using MassTransit;
using Quorate.Hosting.Replies;
using RabbitMQ.Client;
using PublishException = RabbitMQ.Client.Exceptions.PublishException;

namespace Quorate.Hosting.Bus;

/// <summary>Sends to the queue of another node. MassTransit would declare its exchange, which a node's user may not.</summary>
internal static class UndeclaredSend
{
    private static readonly CreateChannelOptions Confirmed =
        new(publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true);

    /// <summary>Uses its own channel, because a missing exchange closes it.</summary>
    /// <exception cref="MessageReturnedException">There is no such queue.</exception>
    public static async Task SendAsync(IConnection connection, string user, object message, string exchange, CancellationToken cancellation)
    {
        BasicProperties properties = new()
        {
            ContentType = TypedJson.JsonContentType.MediaType,
            UserId = user,
            Headers = new Dictionary<string, object?> { [TypedJson.TypeHeader] = MessageUrn.ForTypeString(message.GetType()) },
        };
        await using IChannel channel = await connection.CreateChannelAsync(Confirmed, cancellation);
        try
        {
            byte[] body = ReplyChannel.BodyOf(message, message.GetType());
            await channel.BasicPublishAsync(exchange, "", mandatory: true, properties, body, cancellation);
        }
        catch (Exception failure) when (
            failure is PublishException { IsReturn: true } || channel.CloseReason?.ReplyCode == Constants.NotFound)
        {
            throw new MessageReturnedException($"there is no queue {exchange}", failure);
        }
    }
}
