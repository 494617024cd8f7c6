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
            "The stored state of the service is none that this version of the scheduler knows, so no node was told to stop it.",
            Advice.Row),

        new(CatalogueMessage.StartRefusedServiceFailed, Error, Scheduler,
            "Service <name> has failed on all applicable members; can not start.", ["Service"],
            "The service is in the state failed, where a stop could not be proven, and a start from there could give it two owners.",
            "Read in `quorate why SERVICE` which node it was on, make sure that nothing of it runs there any more, then `quorate disable "
            + "SERVICE` and `quorate enable SERVICE`."),

        new(CatalogueMessage.StartInvalidState, Error, Scheduler,
            "Cannot start service <name>: Invalid State <integer>", ["Service", "State"],
            "The stored state of the service is none that this version of the scheduler knows, so no node was told to start it.",
            Advice.Row),

        new(CatalogueMessage.StartLockFailed, Error, Scheduler,
            "Unable to obtain cluster lock: <error>", ["Error"],
            "The row of a service could not be locked before its start, so the start was not ordered.",
            Advice.Database + " The start is tried again by itself while the service is enabled."),

        new(CatalogueMessage.StartStatusUnknown, Error, Scheduler,
            "Failed getting status for RG <name>", ["Service"],
            "The row of the service says something that cannot be read, so it was not started.",
            Advice.Row),

        new(CatalogueMessage.StartStateNotWritten, Error, Scheduler,
            "Failed changing service status", [],
            "The new owner and state could not be stored before a start, so the start order was never sent.",
            Advice.Database + " The start is tried again by itself."),

        new(CatalogueMessage.StatusLockFailed, Error, Scheduler,
            "Unable to obtain cluster lock: <error>", ["Error"],
            "The result of a status check could not be recorded, because the row of the service could not be locked.",
            Advice.Database + " The node reports a failed check again at its next interval, so recovery is late, not lost."),

        new(CatalogueMessage.StatusStateUnknown, Error, Scheduler,
            "Failed getting status for RG <name>", ["Service"],
            "A resource of the service failed its check, and the row of the service says something that cannot be read, so nothing was "
            + "done about it.",
            Advice.Row + " Until then nobody recovers the service: look on its node whether it works."),

        new(CatalogueMessage.StopLockFailed, Error, Scheduler,
            "Unable to obtain cluster lock: <error>", ["Error"],
            "The row of a service could not be locked before its stop, so the stop was not ordered.",
            Advice.Database + " The command is carried out as soon as that is mended; until then the service runs where it ran."),

        new(CatalogueMessage.StopStatusUnknown, Error, Scheduler,
            "Failed getting status for service <name>", ["Service"],
            "The row of the service says something that cannot be read, so it is not known which node to tell to stop it.",
            Advice.Row),

        new(CatalogueMessage.StopStateNotWritten, Error, Scheduler,
            "Failed changing RG status", [],
            "The state stopping could not be stored, so the stop order was never sent.",
            Advice.Database + " The command is carried out as soon as that is mended."),

        new(CatalogueMessage.StopEndLockFailed, Error, Scheduler,
            "Unable to obtain cluster lock: <error>", ["Error"],
            "A node answered that a stop has ended, and the row of the service could not be locked to record it.",
            Advice.Database + " The answer stays in its queue and is taken again, so the service does not stay in stopping."),

        new(CatalogueMessage.StopEndStatusUnknown, Error, Scheduler,
            "Failed getting status for RG <name>", ["Service"],
            "A node answered that a stop has ended, and the row of the service says something that cannot be read, so it was not "
            + "recorded.",
            Advice.Row + " " + Advice.Replay),

        new(CatalogueMessage.StopEndStateNotWritten, Error, Scheduler,
            "Failed changing RG status", [],
            "A node answered that a stop has ended, and the new state could not be stored.",
            Advice.Database + " The answer stays in its queue and is taken again."),

        new(CatalogueMessage.MarkFailedLockFailed, Error, Scheduler,
            "Unable to obtain cluster lock: <error>", ["Error"],
            "A stop failed, and the row of the service could not be locked to mark it failed, so it still shows the state before.",
            Advice.Database + " Until the mark is stored the pending stop keeps the service from starting elsewhere."),

        new(CatalogueMessage.MarkFailedStatusUnknown, Error, Scheduler,
            "Failed getting status for RG <name>", ["Service"],
            "A stop failed, and the row of the service says something that cannot be read, so it was not marked failed.",
            Advice.Row + " " + Advice.Replay),

        new(CatalogueMessage.MarkFailedStateNotWritten, Error, Scheduler,
            "Failed changing RG status", [],
            "A stop failed, and the state failed could not be stored.",
            Advice.Database + " The pending stop keeps the service from starting elsewhere."),

        new(CatalogueMessage.RelocateConnectionFailed, Error, Scheduler,
            "Failed opening connection to member #<integer>", ["NodeId"],
            "A node chosen as the new owner of a moving service is online by its heartbeats, yet its queue does not exist, so the order to start "
            + "went nowhere.",
            "Look whether the executor on that node reaches the broker. The order is given again at its deadline and once the queue is there; no "
            + "other node is asked meanwhile, since nobody could take an order back."),

        new(CatalogueMessage.RelocateRequestNotSent, Error, Scheduler,
            "Error sending relocate request to member #<integer>", ["NodeId"],
            "The order to start a relocated service could not be delivered to the chosen node before its deadline.",
            "Check the broker and the load of both machines. The next best node is tried once that node cannot have started it."),

        new(CatalogueMessage.RelocateReplyMangled, Error, Scheduler,
            "Mangled reply from member #<integer> during RG relocate", ["NodeId"],
            "A report bore the number of a relocation's order and came from a node, or from an earlier life of one, that was never given it, so it "
            + "says nothing about the order and was ignored.",
            "Wait for the node that was asked: nothing is assumed, and the order is repeated at its deadline. Find out who sent the report, and "
            + "whether two clusters share a broker without prefixes."),

        new(CatalogueMessage.RelocateReplyInvalid, Error, Scheduler,
            "Invalid reply from member <integer> during relocate operation!", ["NodeId"],
            "A node answered a relocation with something that does not fit the order, such as another action or an impossible outcome.",
            "Wait for the probe that the scheduler sends to settle it, and compare the versions on both sides."),

        new(CatalogueMessage.StartEndLockFailed, Error, Scheduler,
            "Unable to obtain cluster lock: <error>", ["Error"],
            "A node answered that a start has ended, and the row of the service could not be locked to record it.",
            Advice.Database + " The answer is taken again, and after the deadline the node is asked what it runs."),

        new(CatalogueMessage.StartEndStatusUnknown, Error, Scheduler,
            "Failed getting status for RG <name>", ["Service"],
            "A node answered that a start has ended, and the row of the service could not be read or not be written, so it was not "
            + "recorded.",
            Advice.Database + " The answer is then taken again. If PostgreSQL is well, the row is not: see #54."),

        new(CatalogueMessage.ResourceActionFailed, Warning, Executor,
            "<name> on <node>: <text>", ["Service", "Node", "Failure"],
            "An action of a resource agent failed or timed out, or a stop could not be verified. The service's recovery policy applies.",
            "Run `quorate why SERVICE` for the cause and the next step, and `quorate logs SERVICE` for the agent's output."),
        new(CatalogueMessage.RanWithoutOrder, Warning, Executor,
            "<name> ran on <node> although nobody had ordered it; stopping it there", ["Service", "Node"],
            "As a node came up, the agents of this service said that it ran there already. Something else had started it: the machine at boot, or a person. Another "
            + "node may have run it at the same time.",
            "Let nothing but Quorate start it: `systemctl disable` its units, `virsh autostart --disable` its guest, `noauto` for its file systems in /etc/fstab. If "
            + "it writes to storage that its owner uses too, check that for damage."),
    ];
}
