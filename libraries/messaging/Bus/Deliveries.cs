using System.Globalization;
using MassTransit;
using MassTransit.Metadata;
using MassTransit.RabbitMqTransport;
using MassTransit.Serialization;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Parked;
using Quorate.Hosting.Replies;
using RabbitMQ.Client;

namespace Quorate.Hosting.Bus;

/// <summary>Reads what the transport says about a message: who sent it when, until when it counts, and who wants the answer.</summary>
internal static class Deliveries
{
    public static Delivery Of(ConsumeContext context, object message, TimeProvider time)
    {
        // A foreign sender may give no id, or the same one to all, in an envelope too: there each delivery is a message of its own. A command is known
        // by its request alone, and whoever sends it again waits for its answer again.
        bool isPlain = context.SerializerContext is SystemTextJsonRawSerializerContext;
        bool isOfItsOwn = message is ICommand || isPlain;
        Guid id = isOfItsOwn ? Guid.NewGuid() : context.MessageId ?? Guid.NewGuid();
        Delivery delivery = new(
            id, context.SentTime is { } sent ? InstantOf(sent) : null,
            context.ReceiveContext.Redelivered, context.ReceiveContext.InputAddress.Segments[^1])
        {
            IsExpired = IsExpired(context, message, time.GetUtcNow()),
            Unknown = message is ICommand ? UnknownFields.Of(context, message.GetType()) : UnknownFields.None,
            ReplyTo = ReplyToOf(context),
            Token = context.Headers.TryGetHeader(QueueNames.TokenHeader, out object? token) ? (token as string)?.Trim() : null,
            User = PropertiesOf(context.ReceiveContext)?.UserId is { Length: > 0 } user ? ParkedText.Plain(user, user.Length) : null,
        };
        return delivery with { IsFromProgram = isPlain || delivery.ReplyTo is not null || delivery.User is not null || !IsOurs(context) };
    }

    /// <summary>MassTransit names the sending program in each envelope. The demo runs all daemons in one program.</summary>
    private static bool IsOurs(ConsumeContext context) => context.Host?.Assembly is { } program
        && (program.StartsWith("quorate-", StringComparison.Ordinal) || program == HostMetadataCache.Host.Assembly);

    /// <summary>
    /// A time of an envelope. One that was written with an offset comes in the time of this host; one that was written without any is UTC, as the
    /// transport itself sends it.
    /// </summary>
    public static DateTimeOffset InstantOf(DateTime time) =>
        time.Kind == DateTimeKind.Local ? time.ToUniversalTime() : DateTime.SpecifyKind(time, DateTimeKind.Utc);

    /// <summary>Where plain JSON is to be answered to; null when the message does not say.</summary>
    public static ReplyAddress? ReplyToOf(ReceiveContext context) =>
        PropertiesOf(context) is { } properties && properties.IsReplyToPresent()
            ? ReplyAddress.Of(properties.ReplyTo, properties.IsCorrelationIdPresent() ? properties.CorrelationId : null)
            : null;

    private static ReplyAddress? ReplyToOf(ConsumeContext context) => context switch
    {
        { ResponseAddress: { } client, RequestId: { } request } => ReplyAddress.OfClient(client, request),
        _ => ReplyToOf(context.ReceiveContext),
    };

    /// <summary>
    /// What expires at the broker is dropped there. What expires in our hands, while the database is away, is judged here: the property counts
    /// from when the broker had the message, of which we know no more than that it was before we got it.
    /// </summary>
    private static bool IsExpired(ConsumeContext context, object message, DateTimeOffset now) =>
        (message is ICommand { ExpiresAt: { } until } && until <= now)
        || (PropertiesOf(context.ReceiveContext) is { } properties && properties.IsExpirationPresent()
            && long.TryParse(properties.Expiration, NumberStyles.None, CultureInfo.InvariantCulture, out long milliseconds)
            // MassTransit also writes the property as a time of day, by the sender's clock.
            ? context.ReceiveContext.ElapsedTime.TotalMilliseconds > milliseconds
            : context.ExpirationTime is { } expiration && InstantOf(expiration) <= now);

    private static IReadOnlyBasicProperties? PropertiesOf(ReceiveContext context) =>
        context.TryGetPayload(out RabbitMqBasicConsumeContext? delivered) ? delivered.Properties : null;
}
