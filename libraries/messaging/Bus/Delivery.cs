using Quorate.Hosting.Replies;

namespace Quorate.Hosting.Bus;

/// <summary>What the bus says about one delivery of a message.</summary>
/// <param name="MessageId">The sender's id, the same in every copy; made up here for plain JSON, for a command, and when the sender gave none.</param>
/// <param name="SentAt">The sender's clock; null when it did not say.</param>
/// <param name="IsRedelivered">True when an earlier delivery was not acknowledged.</param>
/// <param name="Queue">The queue it came from, with prefix.</param>
public sealed record Delivery(Guid MessageId, DateTimeOffset? SentAt, bool IsRedelivered, string Queue)
{
    /// <summary>
    /// True when the sender's time for it was over before it was read; the message says so, or its properties do. Whoever carries out a command
    /// refuses it then, unless its request is known: it may be a copy of one that came in time.
    /// </summary>
    public bool IsExpired { get; init; }

    /// <summary>The property <c>user_id</c>, which the broker accepts only from that user; null if the sender did not set it.</summary>
    public string? User { get; init; }

    /// <summary>The API token in the header <see cref="Contracts.QueueNames.TokenHeader"/>; null for none.</summary>
    internal string? Token { get; init; }

    /// <summary>False if one of Quorate's daemons has sent it. A sender can pretend that, so it is no access control.</summary>
    internal bool IsFromProgram { get; init; }

    internal UnknownFields Unknown { get; init; } = UnknownFields.None;

    internal ReplyAddress? ReplyTo { get; init; }
}
