using System.Net.Mime;
using System.Text.Json;
using MassTransit;
using MassTransit.Context;
using MassTransit.Serialization;
using Quorate.Contracts.Catalogue;
using Quorate.Hosting.Json;
using Quorate.Hosting.Refusals;

namespace Quorate.Hosting.Bus;

/// <summary>
/// Reads a plain JSON body, as any language can publish it. Its type is that of the exchange it was published to
/// (<c>EnableService</c>), or the header <c>MT-MessageType</c>; the shape alone decides nothing, since enable and
/// disable look the same. A body of no known type goes to the error queue.
/// </summary>
internal sealed class TypedJson(string prefix) : IMessageDeserializer
{
    public const string TypeHeader = "MT-MessageType";
    private const RawSerializerOptions Reading = RawSerializerOptions.CopyHeaders;

    public static readonly ContentType JsonContentType = new("application/json");

    public ContentType ContentType => JsonContentType;

    public void Probe(ProbeContext context) => context.CreateScope("plainJson");

    public ConsumeContext Deserialize(ReceiveContext receiveContext)
    {
        MessageOrigin origin = EntityNames.OriginOf(receiveContext, prefix);
        return new BodyConsumeContext(receiveContext, Read(
            receiveContext.Body, receiveContext.TransportHeaders, receiveContext.InputAddress, TypesOf(receiveContext, origin), origin));
    }

    public SerializerContext Deserialize(MessageBody body, Headers headers, Uri? destinationAddress = null) =>
        Read(body, headers, destinationAddress, headers.Get<string>(TypeHeader) is { } types ? types.Split(';') : [], origin: null);

    public MessageBody GetMessageBody(string text) => new StringMessageBody(text);

    private static SystemTextJsonRawSerializerContext Read(
        MessageBody body, Headers headers, Uri? destination, string[] types, MessageOrigin? origin)
    {
        JsonElement content = BodyCheck.Parse(body.GetBytes());
        BodyCheck.RequireKnown(types, origin);
        BodyCheck.RequireWhole(types, content);
        return new SystemTextJsonRawSerializerContext(
            SystemTextJsonMessageSerializer.Instance, MessageJson.Bus, JsonContentType,
            new RawMessageContext(headers, destination, Reading), types, Reading, content);
    }

    private static string[] TypesOf(ReceiveContext context, MessageOrigin origin)
    {
        if (!context.TransportHeaders.TryGetHeader(TypeHeader, out object? header) || header is null or "")
        {
            return origin.Urn is null ? [] : [origin.Urn];
        }
        if (header is not string named)
        {
            // A header may be of any type, and the transport fails over converting it.
            throw new BodyRefusedException(CatalogueMessage.MessageIncomplete, $"the header {TypeHeader} is not a string");
        }
        string[] types = named.Split(';');
        BodyCheck.RequireSame(origin, types);
        return types;
    }
}
