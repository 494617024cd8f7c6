using System.Collections.Immutable;
using static Quorate.Contracts.Catalogue.MessageComponent;
using static Quorate.Contracts.Catalogue.MessageSeverity;

namespace Quorate.Contracts.Catalogue;

/// <summary>#15 to #29: keeping the table of NFS clients in step between a node and its mount points.</summary>
internal static class RmtabMessages
{
    public static ImmutableArray<MessageDefinition> All { get; } =
    [
        new(CatalogueMessage.RmtabNotExamined, Error, Rmtab,
            "rmtab_modified: stat: <error>", ["Error"],
            "The rmtab service cannot check the node's NFS client table for changes, so it rereads the table.",
            "If the error repeats, check that /var/lib/nfs is a readable directory and that rmtab in it is a readable regular file."),

        new(CatalogueMessage.RmtabNotReread, Error, Rmtab,
            "Failed to reread rmtab: <error>", ["Error"],
            "The changed NFS client table could not be read, so the last valid version remains in use. "
            + "If the message names lines, only those are invalid and were skipped.",
            "Check the file and its file system. "
            + "Invalid lines are saved in rmtab.rejected in the same directory; restore any real client manually as HOST:PATH:0x00000001."),

        new(CatalogueMessage.RmtabUpdateNotPruned, Error, Rmtab,
            "Failed to prune rmtab: <error>", ["Error"],
            "The mount point is inaccessible, so its entries in the client table cannot be identified. Its last copy is kept.",
            "Check that the mount point exists and its file system is healthy. The update is retried automatically."),

        new(CatalogueMessage.RmtabNotCompared, Error, Rmtab,
            "Failed to diff rbtab: <error>", ["Error"],
            "The copy of the client table on the exported file system is inaccessible, so it cannot be compared with the node's table.",
            "The copy is rewritten in full, so no data is lost. If the error repeats, check .clumanager on the exported file system."),

        new(CatalogueMessage.Obsolete19, Error, Rmtab,
            "(Obsolete)", [],
            "This number belonged to a settings database that rgmanager later removed.",
            "This message is never raised and needs no action.")
        {
            WhyImpossible = "The settings database was removed from rgmanager and does not exist in Quorate.",
        },

        new(CatalogueMessage.LogLevelNotSet, Error, Rmtab,
            "Failed to set log level", [],
            "The configured log level is unknown. The rmtab service keeps its current level.",
            "Correct `Logging:LogLevel` in appsettings.json beside quorate-rmtab: Trace, Debug, Information, Warning, Error, Critical or None. For `clurmtabd` it is "
            + "`logLevel` in /etc/default/clurmtabd: emerg, alert, crit, err, warning, notice, info or debug. The table of clients is not affected."),

        new(CatalogueMessage.PrivateRmtabNotCreated, Error, Rmtab,
            "Couldn't read/create <filename>", ["File"],
            "The directory or file that holds the mount point's NFS client list for the next owner could not be created.",
            "Check that the exported file system is mounted, writable and not full. Until then clients may get stale handles after a "
            + "failover."),

        new(CatalogueMessage.PrivateRmtabNotRead, Error, Rmtab,
            "Failed to read <filename>: <error>", ["File", "Error"],
            "The client list on the exported file system could not be read when the export started. "
            + "If the message names lines, only those are invalid.",
            "Check the file and its file system. The last list received over the bus is used instead. "
            + "Invalid lines are saved in rmtab.rejected in the same directory."),

        new(CatalogueMessage.SystemRmtabNotRead, Error, Rmtab,
            "Failed to read /var/lib/nfs/rmtab: <error>", ["Error"],
            "The node's NFS client table could not be read when an export started, so the export's clients are not merged yet. "
            + "If the message names lines, only those are invalid.",
            "Check the file's permissions and its file system; the merge is retried. "
            + "Invalid lines are saved in rmtab.rejected in the same directory."),

        new(CatalogueMessage.SystemRmtabNotPruned, Error, Rmtab,
            "Failed to prune rmtab: <error>", ["Error"],
            "The mount point was inaccessible when the export started, so its entries in the client table cannot be identified. "
            + "All entries are kept.",
            "Check that the file system is mounted, then restart the service that contains the export."),

        new(CatalogueMessage.SystemRmtabNotWritten, Error, Rmtab,
            "Failed to write /var/lib/nfs/rmtab: <error>", ["Error"],
            "The merged client list could not be written to the node's table. The previous table is intact.",
            "Check free space and permissions in /var/lib/nfs, and whether another program holds .rmtab.lock. The write is retried. "
            + "Until it succeeds, clients of the previous owner may get stale file handles."),

        new(CatalogueMessage.PrivateRmtabNotWritten, Error, Rmtab,
            "Failed to write <filename>: <error>", ["File", "Error"],
            "The merged client list could not be written to the exported file system. The previous copy is intact.",
            "Check that the exported file system is writable and not full. The write is retried at the next change."),

        new(CatalogueMessage.RmtabNotInitialized, Error, Rmtab,
            "Couldn't initialize - exiting", [],
            "The clurmtabd command failed to start and exits; the preceding message gives the reason. "
            + "The quorate-rmtab service logs #8 instead.",
            "Correct the preceding error and restart clurmtabd."),

        new(CatalogueMessage.RmtabNotDetached, Error, Rmtab,
            "daemonize: <error>", ["Error"],
            "The clurmtabd command cannot run in the background because `setsid` failed to start. The tables were synchronized once.",
            "Check that `setsid` is installed (Debian: util-linux) and that no process limit is reached, or use --foreground."),

        new(CatalogueMessage.RmtabSyncNotWritten, Error, Rmtab,
            "rmtab_write_atomic: <error>", ["Error"],
            "A change to the node's client table could not be written to the exported file system, whose copy is now out of date.",
            "Check free space and permissions on the exported file system. The write is retried at each poll."),
    ];
}
