namespace Quorate.Contracts.Views;

/// <summary>A broker queue, or an outbox in the database.</summary>
public sealed record QueueView
{
    /// <summary>The queue's name without the bus prefix, or <c>SERVICE outbox</c>.</summary>
    public required string Name { get; init; }

    /// <summary>The number of messages waiting for delivery; null if unavailable.</summary>
    public required long? Ready { get; init; }

    /// <summary>The number of delivered but unacknowledged messages; null if the broker does not report it, as over plain AMQP.</summary>
    public long? Unacknowledged { get; init; }

    /// <summary>The number of consumers; null for an outbox or if unavailable.</summary>
    public long? Consumers { get; init; }

    /// <summary>The number of parked (dead-lettered) messages.</summary>
    public required long Parked { get; init; }

    /// <summary>A problem with the queue, or the reason for missing counts; normally empty.</summary>
    public string Note { get; init; } = "";
}
