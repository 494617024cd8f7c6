using System.Collections.Immutable;
using static Quorate.Contracts.Catalogue.MessageComponent;
using static Quorate.Contracts.Catalogue.MessageSeverity;

namespace Quorate.Contracts.Catalogue;

/// <summary>#1380: what happens around an NFS export that moves. Our own.</summary>
internal static class ExportMessages
{
    public static ImmutableArray<MessageDefinition> All { get; } =
    [
        new(CatalogueMessage.ExportNotHandedOver, Warning, Executor,
            "The NFS client list of <mount_point> was not saved before the export stopped: <text>", ["MountPoint", "Why"],
            "The rmtab service did not save the client list of a stopping NFS export in time. The stop continued. "
            + "The next owner uses the list from the last poll, normally two seconds earlier.",
            "Remount the export on any client that gets a stale file handle. "
            + "If the warning repeats, check that quorate-rmtab is running on that node and read its log."),
    ];
}
