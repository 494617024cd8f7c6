using System.Collections.Immutable;
using static Quorate.Contracts.Catalogue.MessageComponent;
using static Quorate.Contracts.Catalogue.MessageSeverity;

namespace Quorate.Contracts.Catalogue;

/// <summary>The scheduler's own messages, from #1203.</summary>
internal static class SchedulerMessages
{
    public static ImmutableArray<MessageDefinition> All { get; } =
    [
        new(CatalogueMessage.ServiceParked, Critical, Scheduler,
            "Service <name> is parked after an internal error: <text>", ["Service", "Why"],
            "An internal error occurred for this service. To prevent split-brain, it is parked (quarantined) and is not started or moved. "
            + "Other services are not affected.",
            "Check where the service runs, with `quorate status` and on the nodes. "
            + "Save `quorate history SERVICE` and the scheduler's log for a bug report, then run `quorate unpark SERVICE`."),
        new(CatalogueMessage.SecondCopyFound, Critical, Scheduler,
            "A second copy of <name> runs on <node> outside cluster control: <text>", ["Service", "Node", "Resources"],
            "Something other than Quorate has started these resources while the service runs elsewhere. Shared data is at risk.",
            "Stop the copy on that node. Then run `quorate doctor`, which lists what can start it again."),
        new(CatalogueMessage.StrayCopyFound, Warning, Scheduler,
            "<name> runs on <node> outside cluster control: <text>", ["Service", "Node", "Resources"],
            "Something other than Quorate has started these resources. A start of the service on another node would add a second copy.",
            "Stop the copy before you enable the service, or enable the service on that node."),
        new(CatalogueMessage.StrayCopyEnded, Notice, Scheduler,
            "The copy of <name> outside cluster control on <node> is no longer reported: <text>", ["Service", "Node", "Why"],
            "The copy has stopped, the cluster has taken it over, or it can no longer be checked.",
            "If the node is offline but has power, check it by hand. If two copies had access to the service's data, check the data."),
    ];
}
