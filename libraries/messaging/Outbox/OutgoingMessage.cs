namespace Quorate.Hosting.Outbox;

/// <summary>A message for <see cref="Outbox.AddTo"/>.</summary>
/// <param name="Message">The message.</param>
/// <param name="Exchange">The receiving queue's name without prefix; null publishes the message.</param>
/// <param name="OrderingKey">Messages with the same key are sent in the order they were written.</param>
/// <param name="Trace">The W3C traceparent to continue; null for the current one.</param>
public sealed record OutgoingMessage(object Message, string? Exchange, string OrderingKey, string? Trace = null);
