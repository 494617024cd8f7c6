using System.Text.Json;

namespace Quorate.Hosting.Replies;

/// <summary>The fields of MassTransit's envelope that a client reads.</summary>
internal sealed record ReplyEnvelope(
    Guid MessageId, Guid RequestId, Guid ConversationId, string[] MessageType, JsonElement Message, Dictionary<string, object> Headers);
