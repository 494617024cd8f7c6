using System.Collections.Immutable;
using static Quorate.Contracts.Catalogue.MessageComponent;
using static Quorate.Contracts.Catalogue.MessageSeverity;

namespace Quorate.Contracts.Catalogue;

/// <summary>#1080, #1081 and #1120 to #1123: fence settings and the results of fencing. Our own.</summary>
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
            "The node was lost, or somebody asked for it, and its fence devices say that it is off, so it runs nothing and its services may "
            + "start elsewhere.",
            "Find out why the node was lost before you trust it again; `quorate fence log` shows each step of the fencing."),

        new(CatalogueMessage.FenceDeviceFailed, Error, Quorum,
            "A fence device of node <name> failed: <text>", ["Node", "What"],
            "A fence agent could not be run, did not end in time or reported a failure, so the next device or method is tried.",
            "Check address, user and password of the device, and run its agent by hand with the action status. A device that fails now "
            + "will fail on the day it is needed."),

        new(CatalogueMessage.FencingFailed, Alert, Quorum,
            "Fencing of node <name> failed, waiting for an administrator: <text>", ["Node", "Why"],
            "No fence method of the node worked in any round, so it may still run its services and they start nowhere else.",
            "Look at what the devices answer: `quorate fence log`. If the node is lost, make sure with your own eyes that the machine is off, then "
            + "say `quorate fence ack NODE`; fencing is tried again every minute meanwhile. If it is online, the order to fence it is over and is "
            + "not carried out later: mend the device, then order it again with `quorate fence NODE`. A service whose stop failed there is "
            + "stopped again after about a minute, and the node is to be fenced anew only if that fails too: end there what is left of the service, and it "
            + "goes on by itself. A device that did switch off stays off until that life of the node has ended."),

        new(CatalogueMessage.NodeStaysOff, Error, Quorum,
            "Node <name> was fenced and stays off: <text>", ["Node", "Why"],
            "The node is fenced, so its services run elsewhere, but a device that was switched off could not be switched on again.",
            "Switch it on by hand, at the device or at the machine; `quorate fence log` shows what the device answered."),
    ];
}
