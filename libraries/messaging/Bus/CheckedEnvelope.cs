using System.Net.Mime;
using System.Runtime.Serialization;
using System.Text.Json;
using MassTransit;
using MassTransit.Serialization;
using Quorate.Contracts.Catalogue;
using Quorate.Hosting.Refusals;

namespace Quorate.Hosting.Bus;

/// <summary>
/// Reads MassTransit's envelope, in which our own services and MassTransit's clients send, with the same look at what is in it as
/// <see cref="TypedJson"/>, so that whoever sends an envelope gets the same refusals.
/// </summary>
internal sealed class CheckedEnvelope(string prefix) : IMessageDeserializer
{
    private static readonly SystemTextJsonMessageSerializer Inner = SystemTextJsonMessageSerializer.Instance;

    /// <summary>What the transport keeps as text and converts when somebody asks for it.</summary>
    private static readonly (string Field, Func<ConsumeContext, object?> Read)[] ReadLate =
    [
        ("messageId", static context => context.MessageId),
        ("requestId", static context => context.RequestId),
        ("correlationId", static context => context.CorrelationId),
        ("conversationId", static context => context.ConversationId),
        ("initiatorId", static context => context.InitiatorId),
        ("sourceAddress", static context => context.SourceAddress),
        ("destinationAddress", static context => context.DestinationAddress),
        ("responseAddress", static context => context.ResponseAddress),
        ("faultAddress", static context => context.FaultAddress),
    ];

    public ContentType ContentType => SystemTextJsonMessageSerializer.JsonContentType;

    public void Probe(ProbeContext context) => Inner.Probe(context);

    public ConsumeContext Deserialize(ReceiveContext receiveContext)
    {
        try
        {
            Require(receiveContext.Body, EntityNames.OriginOf(receiveContext, prefix));
            ConsumeContext context = Inner.Deserialize(receiveContext);
            RequireReadable(context);
            return context;
        }
        catch (Exception failure) when (failure is not BodyRefusedException
            && failure is SerializationException or JsonException or FormatException or InvalidOperationException)
        {
            throw new BodyRefusedException(CatalogueMessage.MessageHeaderNotReceived, $"the envelope cannot be read: {failure.Message}");
        }
    }

    public SerializerContext Deserialize(MessageBody body, Headers headers, Uri? destinationAddress = null) =>
        Inner.Deserialize(body, headers, destinationAddress);

    public MessageBody GetMessageBody(string text) => Inner.GetMessageBody(text);

    /// <summary>Reads once, here where a failure is answered, what would otherwise fail in the middle of the work.</summary>
    /// <exception cref="BodyRefusedException">#39.</exception>
    private static void RequireReadable(ConsumeContext context)
    {
        foreach ((string field, Func<ConsumeContext, object?> read) in ReadLate)
        {
            try
            {
                _ = read(context);
            }
            catch (FormatException failure)
            {
                throw new BodyRefusedException(
                    CatalogueMessage.MessageIncomplete,
                    $"the envelope's {field} cannot be read: "
                    + $"{failure.Message} Use GUIDs for ids and URIs for addresses, or send plain JSON");
            }
        }
    }

    /// <exception cref="BodyRefusedException">#37 without an envelope; #38 or #39 for what is in it.</exception>
    private static void Require(MessageBody body, MessageOrigin origin)
    {
        JsonElement envelope = BodyCheck.Parse(body.GetBytes());
        if (BodyCheck.FieldOf(envelope, "messageType") is not { ValueKind: JsonValueKind.Array } named
            || BodyCheck.FieldOf(envelope, "message") is not { } message)
        {
            throw new BodyRefusedException(
                CatalogueMessage.MessageHeaderNotReceived,
                "the body has no envelope: messageType or message is missing. "
                + "Send plain JSON as application/json to the exchange of its type");
        }
        string[] types = [.. named.EnumerateArray().Where(static type => type.ValueKind == JsonValueKind.String).Select(static type => type.GetString()!)];
        BodyCheck.RequireSame(origin, types);
        BodyCheck.RequireKnown(types, origin);
        BodyCheck.RequireWhole(types, message);
    }
}
