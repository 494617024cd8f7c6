using System.Collections.Immutable;
using static Quorate.Contracts.Catalogue.MessageComponent;
using static Quorate.Contracts.Catalogue.MessageSeverity;

namespace Quorate.Contracts.Catalogue;

/// <summary>#1203: a service over which the scheduler itself failed. Our own.</summary>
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
    ];
}
