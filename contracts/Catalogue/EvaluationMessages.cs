using System.Collections.Immutable;
using static Quorate.Contracts.Catalogue.MessageComponent;
using static Quorate.Contracts.Catalogue.MessageSeverity;

namespace Quorate.Contracts.Catalogue;

/// <summary>#30 to #41: failover domains, evaluating services after a node transition, messages that cannot be read.</summary>
internal static class EvaluationMessages
{
    public static ImmutableArray<MessageDefinition> All { get; } =
    [
        new(CatalogueMessage.NodeTwiceInDomain, Error, Configuration,
            "Node <name> defined multiple times in domain <domain>", ["Node", "Domain"],
            "The failover domain lists the node more than once. The first entry is used and the duplicates are ignored.",
            "Remove the duplicate entry from cluster.conf, keeping the intended priority."),

        new(CatalogueMessage.DomainTwice, Error, Configuration,
            "Domain <domain> defined multiple times", ["Domain"],
            "Two failover domains have the same name, ignoring case. The first is used and the second is ignored.",
            "Rename or remove one of them in cluster.conf, and check the services that refer to it."),

        new(CatalogueMessage.DomainScoreInvalid, Error, Scheduler,
            "Code path error: Invalid return from node_in_domain()", [],
            "An internal error occurred during service placement, such as an invalid failover domain score.",
            "Report the bug with the log, the configuration and the service's history. "
            + "If a service is named, only that service is skipped. Otherwise no service is placed, and placement is retried."),

        new(CatalogueMessage.EvaluationLockFailed, Error, Scheduler,
            "Unable to obtain cluster lock: <error>", ["Error"],
            "After a membership change, the scheduler could not acquire the placement lock, so no service was placed.",
            Advice.Database + " If the database is healthy, a hung scheduler or another session holds the lock. Find it with `SELECT pid, "
                + "usename, client_addr, query FROM pg_locks JOIN pg_stat_activity USING (pid) WHERE locktype = 'advisory'`. The services "
                + "of a lost node remain down until the lock is released."),

        new(CatalogueMessage.EvaluationStatusUnknown, Error, Scheduler,
            "Cannot get status for service <name>", ["Service"],
            "The service's database row is unreadable, or planning failed for the service (see #32). Placement skipped this service only.",
            Advice.Row),

        new(CatalogueMessage.FailbackNotRequested, Error, Scheduler,
            "Unable to inform partner to start failback", [],
            "A preferred node joined, but the failback could not begin: "
            + "the database write failed, or the current owner has no queue on the broker. The service keeps running on its current owner.",
            Advice.Database + " If the database is healthy, check the owner's connection to the broker. "
                + "The failback is retried automatically."),

        new(CatalogueMessage.TransitionNotInitialized, Error, Executor,
            "Cannot initialize services", [],
            "The executor could not initialize a new incarnation, for example its operation records, and exits. "
            + "The guard restarts the executor, and stops the node's services if the lease expires.",
            "See the preceding line in the node's log. The usual cause is a full disk or an unwritable state directory."),

        new(CatalogueMessage.MessageHeaderNotReceived, Error, Scheduler,
            "Error receiving message header", [],
            "A message body is empty, truncated or not JSON. "
            + "The message was moved to the error queue, and the sender was notified if it named a reply queue.",
            "Inspect the message with `quorate queues` and correct the sending program; docs/automation.md describes the format. "
            + "Then run `quorate queues drop ID --yes`. Services are not affected."),

        new(CatalogueMessage.MessageMagicInvalid, Error, Scheduler,
            "Invalid magic: Wanted 0x<hex>, got 0x<hex>", ["Wanted", "Got"],
            "A message has an unsupported format or contract version and was moved to the error queue.",
            "Inspect the message with `quorate queues`. If your own program sent it, change the program to send version 1. "
            + "If Quorate sent it, upgrade all processes to the same version and run `quorate queues replay ID`."),

        new(CatalogueMessage.MessageIncomplete, Error, Scheduler,
            "Error receiving entire request", [],
            "A message has missing or invalid fields, came through the wrong exchange, or was sent in another node's name. "
            + "It was moved to the error queue, and the sender was notified if it named a reply queue.",
            "Read the error in `quorate queues`, correct the sending program and resend the message. "
            + "Then run `quorate queues drop ID --yes`. Services are not affected."),

        new(CatalogueMessage.ActionReplyFailed, Error, Scheduler,
            "Error replying to action request.", [],
            "A command was executed or refused, but the response could not be delivered: "
            + "the reply queue does not exist or rejects messages.",
            "Query the service's state, or resend the command with the same request id to get the stored response. "
            + "If the error repeats, correct reply_to in the sending program."),

        new(CatalogueMessage.ReportLockFailed, Error, Scheduler,
            "Couldn't obtain lock for RG <name>: <error>", ["Service", "Error"],
            "The database row of a failed service could not be locked to record its last owner, so #2 or #3 was not logged.",
            Advice.Database + " `quorate history SERVICE` shows the last owner."),
    ];
}
