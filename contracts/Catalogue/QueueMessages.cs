using System.Collections.Immutable;
using static Quorate.Contracts.Catalogue.MessageComponent;
using static Quorate.Contracts.Catalogue.MessageSeverity;

namespace Quorate.Contracts.Catalogue;

/// <summary>#1501, #1520 and #1521: messages that nobody could handle or send. Our own.</summary>
internal static class QueueMessages
{
    private const string Parked =
        "List the parked messages and their errors with `quorate queues`. "
        + "Fix the cause, then run `quorate queues replay ID`, or `quorate queues drop ID --yes` if the message is obsolete.";

    public static ImmutableArray<MessageDefinition> All { get; } =
    [
        new(CatalogueMessage.OutboxMessageParked, Error, Scheduler,
            "Message <id> (<type>) for <key> could not be sent and is parked in <outbox>: <error>", ["MessageId", "MessageType", "OrderingKey", "Outbox", "Why"],
            "Sending a message failed five times although the broker was available, so it was parked (dead-lettered). "
            + "Later messages are still sent. Services are safe: pending work is reconciled from the database.",
            Parked),

        new(CatalogueMessage.MessagesParked, Error, Scheduler,
            "Messages are parked in <queue>: <number>", ["Queue", "Parked"],
            "A message could not be handled or sent within the retry limit, so it was parked (dead-lettered). "
            + "Later messages are still processed. Services are safe: pending work is reconciled from the database.",
            Parked),

        new(CatalogueMessage.ParkedMessagesDropped, Critical, Scheduler,
            "The limit of parked messages for <queue> is reached, the oldest are dropped", ["Queue"],
            "One queue has 10,000 or 64 MiB of parked (dead-lettered) messages, which indicates a persistent failure. "
            + "Dropped messages are lost. Services are safe: pending work is reconciled from the database.",
            "Read the latest errors with `quorate queues`, fix the cause, then replay or drop the parked messages."),
    ];
}
