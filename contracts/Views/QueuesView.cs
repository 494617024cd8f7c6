namespace Quorate.Contracts.Views;

/// <summary>The queues, outboxes and parked (dead-lettered) messages.</summary>
public sealed record QueuesView
{
    /// <summary>The error if the broker's queues cannot be read; otherwise empty.</summary>
    public string Unavailable { get; init; } = "";

    public required IReadOnlyList<QueueView> Queues { get; init; }

    /// <summary>The parked messages by queue, oldest first, at most 100 per queue. <see cref="QueueView.Parked"/> has the total.</summary>
    public required IReadOnlyList<ParkedMessageView> Parked { get; init; }
}
