using System.Collections.Immutable;
using static Quorate.Contracts.Catalogue.MessageComponent;
using static Quorate.Contracts.Catalogue.MessageSeverity;

namespace Quorate.Contracts.Catalogue;

/// <summary>#62 to #73: warnings.</summary>
internal static class WarningMessages
{
    public static ImmutableArray<MessageDefinition> All { get; } =
    [
        new(CatalogueMessage.RmtabCreated, Warning, Rmtab,
            "/var/lib/nfs/rmtab does not exist - creating", [],
            "The node had no NFS client table, which is normal before its first export. A table was created with the known clients.",
            "No action is needed, unless clients had already mounted from this node."),

        new(CatalogueMessage.RmtabPidNotWritten, Warning, Rmtab,
            "Couldn't write PID!", [],
            "The clurmtabd command could not write its process id to the mount point, "
            + "so a forced unmount may kill it before its last write.",
            "Check that the exported file system is writable and not full. "
            + "Until then, clients may get stale file handles after a failover."),

        new(CatalogueMessage.MountPointNotValidated, Warning, Rmtab,
            "Could not validate <mount_point>", ["MountPoint"],
            "The copy of the NFS client table on this mount point could not be set up. A preceding message, #21 to #26, gives the reason.",
            "Correct the preceding error and restart the service that contains the export."),

        new(CatalogueMessage.NfsFailoverWillMalfunction, Warning, Rmtab,
            "NFS failover of <mount_point> will malfunction", ["MountPoint"],
            "Changes to the NFS client list of this mount point are not being saved; see #64.",
            "Avoid relocating the service until #64 is resolved, because its clients would get stale file handles."),

        new(CatalogueMessage.DomainNonexistent, Warning, Configuration,
            "Domain '<domain>' specified for resource group <name> nonexistent!", ["Domain", "Service"],
            "The service names a failover domain that cluster.conf does not define, so it is placed as if it had none.",
            "Correct the name or define the domain. Until then any node may run the service."),

        new(CatalogueMessage.UncleanShutdown, Warning, Executor,
            "Shutting down uncleanly", [],
            "The node shut down before all of its services had moved to other nodes. The remaining services were stopped.",
            "Check with `quorate status` that the services run elsewhere; if one does not, run `quorate why SERVICE`. "
            + "A handover at shutdown needs a running scheduler and an eligible node."),

        new(CatalogueMessage.StartFailed, Warning, Scheduler,
            "Failed to start <name>; return value: <integer>", ["Service", "ExitCode"],
            "A resource of the service failed to start or timed out. The value is its agent's exit code.",
            "Read the error in `quorate history SERVICE`, and check the resource's devices, addresses and programs on that node. "
            + "Other eligible nodes are tried automatically."),

        new(CatalogueMessage.UncleanStop, Warning, Executor,
            "Unclean [stop|disable] of <name>", ["Action", "Service"],
            "The node is stopping the service locally, because its lease expired, quorum was lost, "
            + "or it is shutting down without a handover. The stored state does not change.",
            "Check `quorate events` and the node's log; the usual cause is a network or database outage. "
            + "The scheduler restarts the service once the stop is confirmed."),

        new(CatalogueMessage.RestartingLocally, Warning, Scheduler,
            "Attempting to restart resource group <name> locally.", ["Service"],
            "No other node could start the service during a relocation, so it is restarted on its previous owner.",
            "The command's output and `quorate history SERVICE` show why each node was rejected or failed. "
            + "The service is running unless #68 follows."),

        new(CatalogueMessage.RelocatingFailedService, Warning, Scheduler,
            "Relocating failed service <name>", ["Service"],
            "A status check failed, and a local restart failed or is not allowed by the recovery policy. "
            + "The service moves to another node.",
            "Fix the cause on the previous owner before the next failover. `quorate history SERVICE` names the failed resource."),

        new(CatalogueMessage.NfsSyscallFailed, Warning, Executor,
            "clunfsops: NFS syscall <name> failed: <error>.", ["Operation", "Error"],
            "During the move of an NFS export, client locks could not be released, or clients could not be notified to reclaim them.",
            "Check the error and the node's system log. Client programs that lock files on the export may need a restart."),

        new(CatalogueMessage.NfsFailoverUnsupported, Warning, Executor,
            "clunfsops: Kernel may not have NFS failover enhancements.", [],
            "The kernel cannot release the NFS locks of a file system, usually because its NFS server is not running. "
            + "This message follows #72.",
            "Start the kernel NFS server before any export. Otherwise locks may prevent an unmount and block the relocation."),
    ];
}
