using System.Collections.Immutable;
using static Quorate.Contracts.Catalogue.MessageComponent;
using static Quorate.Contracts.Catalogue.MessageSeverity;

namespace Quorate.Contracts.Catalogue;

/// <summary>#1 to #14: quorum, failed services, starting up.</summary>
internal static class DaemonMessages
{
    public static ImmutableArray<MessageDefinition> All { get; } =
    [
        new(CatalogueMessage.QuorumDissolved, Emergency, Quorum,
            "Quorum Dissolved", [],
            "The online nodes have too few votes for quorum. Leases are not renewed, and the nodes stop their services.",
            "Restore nodes or their network until `quorate status` shows quorate; services then start automatically. "
            + "An unreachable node remains lost until it is fenced or confirms that its services have stopped."),

        new(CatalogueMessage.ServiceFailed, Alert, Scheduler,
            "Service <name> returned failure code.  Last owner: <name>", ["Service", "LastOwner"],
            "The stop of the service could not be verified. Its resources may still be active on the last owner, so no node may start it.",
            "Stop the remaining resources on the last owner, or reboot that node, which is safest. Then run `quorate disable SERVICE`, "
            + "which retries the stop, and `quorate enable SERVICE`. If the node is permanently gone and you have checked that it is off, "
            + "first run `quorate disable SERVICE --confirm-stopped NODE`."),

        new(CatalogueMessage.ServiceFailedOwnerUnknown, Alert, Scheduler,
            "Service <name> returned failure code.  Last owner: <integer>", ["Service", "LastOwnerId"],
            "The service failed as in #2. Its last owner is no longer in the configuration, so only the node id is shown.",
            "Find the node's name in `quorate history SERVICE` and make sure that no resource of the service is active there. "
            + "Then run `quorate disable SERVICE --confirm-stopped NODE` and `quorate enable SERVICE`."),

        new(CatalogueMessage.InterventionRequired, Alert, Scheduler,
            "Administrator intervention required.", [],
            "Automatic recovery from the preceding #2 or #3 would risk running the service on two nodes (split-brain).",
            "Follow the steps in `quorate explain 2`. The service remains failed until an operator disables it."),

        new(CatalogueMessage.ConfigurationUnreachable, Critical, Configuration,
            "Couldn't connect to ccsd!", [],
            "The configuration could not be fetched: a starting process cannot reach the database, "
            + "or no scheduler sent the configuration version that a node needs for an operation.",
            "Check that the database and a scheduler are running, and that this process can connect to the database and the broker. "
            + "The process retries for a limited time, and a refused start is retried."),

        new(CatalogueMessage.ServicesNotLoaded, Critical, Configuration,
            "Error loading services", [],
            "The file cluster.conf is missing, is not valid XML, or has no section that defines services.",
            "Run `quorate validate` on the file and correct the errors. A running cluster keeps its last valid configuration."),

        new(CatalogueMessage.ResourceTreeNotBuilt, Critical, Configuration,
            "Error building resource tree", [],
            "Part of cluster.conf is not a valid resource tree. On a scheduler, the initial configuration has errors and is used without "
            + "that part. On a node, the service is unknown or has a resource without an agent, and is not started.",
            "Run `quorate validate` on the file and correct the errors. "
            + "If only one node reports this, upgrade it to the version of the others."),

        new(CatalogueMessage.StartupFailed, Critical, Scheduler,
            "Couldn't initialize services", [],
            "A Quorate process failed to start and exits; the preceding log line gives the reason. Other schedulers replace a failed one. "
            + "Without its executor, or without any quorum replica, a node stops its services when its lease expires.",
            "Correct the preceding error and restart the process."),

        new(CatalogueMessage.ClusterUnreachable, Critical, Executor,
            "Couldn't connect to cluster", [],
            "No quorum replica responded to this node's heartbeats over the bus or HTTP, so the node has no lease. "
            + "Replicas cannot admit a node while the database is unavailable.",
            "Check PostgreSQL, the quorum replicas and the network between them and this node. "
            + "The node keeps retrying and starts no services."),

        new(CatalogueMessage.ListenerNotOpened, Critical, Quorum,
            "Couldn't set up listen socket", [],
            "The process cannot listen on its HTTP address, usually because the port is in use. It exits with #8.",
            "Free the port or configure another address, then restart the process."),

        new(CatalogueMessage.StateListenerNotOpened, Critical, Scheduler,
            "Couldn't set up VF listen socket", [],
            "The process could not open one of its queues within ten seconds of startup. "
            + "The broker is unavailable, or a queue of that name exists with different arguments.",
            "Check the broker's address and permissions. If the broker rejects the queue's arguments, delete the leftover queue. "
            + "The process retries automatically."),

        new(CatalogueMessage.StopFailed, Critical, Scheduler,
            "RG <name> failed to stop; intervention required", ["Service"],
            "A resource failed to stop on the owner, or its stop could not be verified. The service is now failed.",
            "Find the resource with `quorate why SERVICE`, and remove the cause on that node. The stop is repeated until it succeeds."),

        new(CatalogueMessage.CleanupAfterStartFailed, Critical, Scheduler,
            "Service <name> failed to stop cleanly", ["Service"],
            "A start failed, and so did the stop of the partly started resources. The service cannot start on another node.",
            "Stop the remaining resources manually (`quorate history SERVICE` names them) or reboot the node. "
            + "Then run `quorate disable SERVICE` and `quorate enable SERVICE`."),

        new(CatalogueMessage.StateNotSent, Error, Scheduler,
            "Failed to send <integer> bytes to <integer>", ["Bytes", "NodeId"],
            "An operation or configuration could not be delivered to a node, usually because its executor is joining, is disconnected from "
            + "the broker or has exited. The node reports its services when it reconnects, and operations are resent at their deadline.",
            "A single occurrence needs no action. If it repeats, check the node's connection to the broker."),
    ];
}
