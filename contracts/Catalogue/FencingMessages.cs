using System.Collections.Immutable;
using static Quorate.Contracts.Catalogue.MessageComponent;
using static Quorate.Contracts.Catalogue.MessageSeverity;

namespace Quorate.Contracts.Catalogue;

/// <summary>#1080, #1081 and #1120 to #1125: fence settings and the results of fencing. Our own.</summary>
internal static class FencingMessages
{
    public static ImmutableArray<MessageDefinition> All { get; } =
    [
        new(CatalogueMessage.UnfenceInvalid, Warning, Configuration,
            "node <name> has an invalid unfence device: <text>", ["Node", "Problem"],
            "The device is undefined or has no valid agent, so the node takes no services; or it has an action that is ignored.",
            "Define the device under `fencedevices`, and use the action `on` in the `unfence` section."),

        new(CatalogueMessage.FencingIncomplete, Warning, Configuration,
            "the fence settings of node <name> are incomplete: <text>", ["Node", "Problem"],
            "A fabric or SCSI device is never unfenced, a SCSI device lists no disks, or a method contains only heuristics.",
            "Add the setting that the message names, then test it with `quorate fence NODE`."),

        new(CatalogueMessage.NodeFenced, Warning, Quorum,
            "Node <name> was fenced: <text>", ["Node", "How"],
            "The node was lost or fencing was requested, and its fence devices report it off. Its services may start on other nodes.",
            "Find out why the node was lost before returning it to service. `quorate fence log` shows each fencing step."),

        new(CatalogueMessage.FenceDeviceFailed, Error, Quorum,
            "A fence device of node <name> failed: <text>", ["Node", "What"],
            "A fence agent could not be run, timed out or reported a failure. The next device or method is tried.",
            "Check the device's address, user and password, and run its agent manually with the status action. "
            + "Repair the device even if another method succeeded."),

        new(CatalogueMessage.FencingFailed, Alert, Quorum,
            "Fencing of node <name> failed, waiting for an administrator: <text>", ["Node", "Why"],
            "All fence methods of the node failed in every round. "
            + "The node may still be running its services, so they cannot start elsewhere. "
            + "If the node rides through, the message says until when it keeps them.",
            "Run `quorate fence log` to see the device errors. If the node is lost, fencing is retried every minute; to proceed without "
            + "it, verify that the machine is powered off, then run `quorate fence ack NODE`. If the node is online, the request is not "
            + "retried: repair the device, then run `quorate fence NODE`. If a failed stop caused the fencing, stop the remaining "
            + "resources manually: the stop is retried after about a minute, and the node is fenced again only if that fails. A device "
            + "that was switched off stays off until the node's incarnation has ended."),

        new(CatalogueMessage.NodeStaysOff, Error, Quorum,
            "Node <name> was fenced and stays off: <text>", ["Node", "Why"],
            "The node is fenced and its services can run elsewhere, but it was not switched on again. Either a device failed, or the "
            + "machine may be suspended and would resume with its services running.",
            "Discard any saved state of the machine, as with `virsh managedsave-remove`, and power it on. `quorate fence log` shows "
            + "what the device reported."),

        new(CatalogueMessage.FenceRefuted, Alert, Quorum,
            "Node <name> is running although its fence device reported it as off: <text>", ["Node", "What"],
            "The node was heard from the same boot after the report. The device switches another machine or none, and is no longer "
            + "used for this node. If the report was part of a fence, the node's services may have run twice until now.",
            "Check the data of the node's services, and whether another machine lost power. Correct the device's address, port or "
            + "cabling, then run `quorate drill --fence NODE`."),

        new(CatalogueMessage.AcknowledgementRefuted, Alert, Quorum,
            "Node <name> is running although an operator confirmed that it was off: <text>", ["Node", "What"],
            "The fence was acknowledged while the node could still ride through, and the node was then heard from the same boot.",
            "Unless you had stopped the node's services yourself, check their data."),
    ];
}
