namespace Quorate.Contracts.Views;

/// <summary>A dead-lettered message: it could not be processed or sent, and is kept until an operator replays or drops it.</summary>
public sealed record ParkedMessageView
{
    /// <summary>A stable id for commands, 12 hexadecimal digits. Duplicates in the same queue share it.</summary>
    public required string Id { get; init; }

    /// <summary>The id used for deduplication; null if the sender set none.</summary>
    public string? MessageId { get; init; }

    /// <summary>Where it failed: the queue without prefix, or <c>SERVICE outbox</c>. A replay puts it back there.</summary>
    public required string Queue { get; init; }

    /// <summary>
    /// <c>error</c> (the handler failed), <c>skipped</c> (no handler for the type), <c>dead</c> (the delivery limit was reached) or
    /// <c>outbox</c> (sending failed).
    /// </summary>
    public required string Kind { get; init; }

    /// <summary>When the message was parked or, in an outbox, written; null if not recorded.</summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>Short name of its type, or <c>unknown</c>.</summary>
    public required string Type { get; init; }

    /// <summary>Why it is parked, at most 500 characters.</summary>
    public required string Reason { get; init; }

    /// <summary>The number of the catalogue's message that explains the reason; null when there is none.</summary>
    public int? Number { get; init; }

    /// <summary>The size of the body in bytes.</summary>
    public required long Size { get; init; }

    /// <summary>The beginning of its body, with anything unprintable as <c>?</c>: at most 200 characters in a list, 16,000 for one message.</summary>
    public required string Body { get; init; }
}
