using System.Collections.Immutable;
using static Quorate.Contracts.Catalogue.MessageComponent;
using static Quorate.Contracts.Catalogue.MessageSeverity;

namespace Quorate.Contracts.Catalogue;

/// <summary>#42 to #61, #74, #75 and #1381: starting, stopping, checking and relocating one service.</summary>
internal static class ServiceMessages
{
    public static ImmutableArray<MessageDefinition> All { get; } =
    [
        new(CatalogueMessage.StopInvalidState, Error, Scheduler,
            "Cannot stop service <name>: Invalid State <integer>", ["Service", "State"],
            "This scheduler version does not recognize the service's stored state, so no stop was sent.",
            Advice.Row),

        new(CatalogueMessage.StartRefusedServiceFailed, Error, Scheduler,
            "Service <name> has failed on all applicable members; can not start.", ["Service"],
            "The service is failed because a stop could not be verified. Starting it could run it on two nodes (split-brain).",
            "Find the last owner with `quorate why SERVICE` and make sure that no resource of the service is active there. "
            + "Then run `quorate disable SERVICE` and `quorate enable SERVICE`."),

        new(CatalogueMessage.StartInvalidState, Error, Scheduler,
            "Cannot start service <name>: Invalid State <integer>", ["Service", "State"],
            "This scheduler version does not recognize the service's stored state, so no start was sent.",
            Advice.Row),

        new(CatalogueMessage.StartLockFailed, Error, Scheduler,
            "Unable to obtain cluster lock: <error>", ["Error"],
            "The service's database row could not be locked, so no start was sent.",
            Advice.Database + " The start is retried automatically while the service is enabled."),

        new(CatalogueMessage.StartStatusUnknown, Error, Scheduler,
            "Failed getting status for RG <name>", ["Service"],
            "The service's database row is unreadable, so the service was not started.",
            Advice.Row),

        new(CatalogueMessage.StartStateNotWritten, Error, Scheduler,
            "Failed changing service status", [],
            "The new owner and state could not be stored, so no start was sent.",
            Advice.Database + " The start is retried automatically."),

        new(CatalogueMessage.StatusLockFailed, Error, Scheduler,
            "Unable to obtain cluster lock: <error>", ["Error"],
            "The service's database row could not be locked to record the result of a status check.",
            Advice.Database + " Recovery is delayed until the node reports the failed check again at its next interval."),

        new(CatalogueMessage.StatusStateUnknown, Error, Scheduler,
            "Failed getting status for RG <name>", ["Service"],
            "A status check failed, but the service's database row is unreadable, so recovery did not begin.",
            Advice.Row + " The service is not recovered until then; check it on its node."),

        new(CatalogueMessage.StopLockFailed, Error, Scheduler,
            "Unable to obtain cluster lock: <error>", ["Error"],
            "The service's database row could not be locked, so no stop was sent.",
            Advice.Database + " The command proceeds when the database recovers. Until then the service keeps running."),

        new(CatalogueMessage.StopStatusUnknown, Error, Scheduler,
            "Failed getting status for service <name>", ["Service"],
            "The service's database row is unreadable, so its owner is unknown and no stop was sent.",
            Advice.Row),

        new(CatalogueMessage.StopStateNotWritten, Error, Scheduler,
            "Failed changing RG status", [],
            "The stopping state could not be stored, so no stop was sent.",
            Advice.Database + " The command proceeds when the database recovers."),

        new(CatalogueMessage.StopEndLockFailed, Error, Scheduler,
            "Unable to obtain cluster lock: <error>", ["Error"],
            "The service's database row could not be locked to record the result of a stop.",
            Advice.Database + " The result stays queued and is retried automatically."),

        new(CatalogueMessage.StopEndStatusUnknown, Error, Scheduler,
            "Failed getting status for RG <name>", ["Service"],
            "The service's database row is unreadable, so the result of a stop was not recorded.",
            Advice.Row + " " + Advice.Replay),

        new(CatalogueMessage.StopEndStateNotWritten, Error, Scheduler,
            "Failed changing RG status", [],
            "A node reported the result of a stop, but the new state could not be stored.",
            Advice.Database + " The result stays queued and is retried automatically."),

        new(CatalogueMessage.MarkFailedLockFailed, Error, Scheduler,
            "Unable to obtain cluster lock: <error>", ["Error"],
            "A stop failed, but the service's database row could not be locked to mark it failed. The previous state is still shown.",
            Advice.Database + " The pending stop keeps the service from starting elsewhere."),

        new(CatalogueMessage.MarkFailedStatusUnknown, Error, Scheduler,
            "Failed getting status for RG <name>", ["Service"],
            "A stop failed, but the service's database row is unreadable, so the service was not marked failed.",
            Advice.Row + " " + Advice.Replay),

        new(CatalogueMessage.MarkFailedStateNotWritten, Error, Scheduler,
            "Failed changing RG status", [],
            "A stop failed, but the failed state could not be stored.",
            Advice.Database + " The pending stop keeps the service from starting elsewhere."),

        new(CatalogueMessage.RelocateConnectionFailed, Error, Scheduler,
            "Failed opening connection to member #<integer>", ["NodeId"],
            "The target node of a relocation is online but has no queue on the broker, so the start was not delivered.",
            "Check the node's connection to the broker. The start is resent at its deadline and when the node reconnects. "
            + "No other node is tried meanwhile, because a start cannot be revoked."),

        new(CatalogueMessage.RelocateRequestNotSent, Error, Scheduler,
            "Error sending relocate request to member #<integer>", ["NodeId"],
            "The start of a relocated service could not be delivered to the target node before its deadline.",
            "Check the broker and the load on both machines. The next node is tried once the target is known not to run the service."),

        new(CatalogueMessage.RelocateReplyMangled, Error, Scheduler,
            "Mangled reply from member #<integer> during RG relocate", ["NodeId"],
            "The result of a relocation came from a node or incarnation that was not sent the operation, and was ignored.",
            "The operation is resent to the target node at its deadline. "
            + "Identify the sender, and check whether two clusters share a broker without distinct prefixes."),

        new(CatalogueMessage.RelocateReplyInvalid, Error, Scheduler,
            "Invalid reply from member <integer> during relocate operation!", ["NodeId"],
            "A node's result does not match the relocation: it has a different action or an impossible outcome.",
            "The scheduler probes the node to determine the service's state. Compare the Quorate versions of the node and the schedulers."),

        new(CatalogueMessage.StartEndLockFailed, Error, Scheduler,
            "Unable to obtain cluster lock: <error>", ["Error"],
            "The service's database row could not be locked to record the result of a start.",
            Advice.Database + " The result is retried, and the node is queried after the operation's deadline."),

        new(CatalogueMessage.StartEndStatusUnknown, Error, Scheduler,
            "Failed getting status for RG <name>", ["Service"],
            "The service's database row could not be read or written, so the result of a start was not recorded.",
            Advice.Database + " The result is retried. If the database is healthy, the row is unreadable: see #54."),

        new(CatalogueMessage.ResourceActionFailed, Warning, Executor,
            "<name> on <node>: <text>", ["Service", "Node", "Failure"],
            "An action of a resource agent failed or timed out, or a stop could not be verified. The service's recovery policy applies.",
            "Run `quorate why SERVICE` for the cause and the next step, and `quorate logs SERVICE` for the agent's output."),
        new(CatalogueMessage.RanWithoutOrder, Warning, Executor,
            "<name> was found running on <node> outside cluster control; stopping it there", ["Service", "Node"],
            "A joining node found the service already running. "
            + "It was started outside Quorate, at boot or manually, and may have run on two nodes at once (split-brain).",
            "Let only Quorate start the service: use `systemctl disable` for its units, `virsh autostart --disable` for its guest and "
            + "`noauto` for its file systems in /etc/fstab. Check any shared storage for corruption."),
        new(CatalogueMessage.NodeCannotJoin, Warning, Executor,
            "Node <node> cannot join until its earlier services are verified stopped: <text>", ["Node", "Reason"],
            "After a boot or the loss of its lease, a node stops the services that it ran before. One of these stops is slow or failed.",
            "Wait for a slow stop. Otherwise remove the cause on the node, such as a stale lock file; the stop is repeated automatically."),
    ];
}
