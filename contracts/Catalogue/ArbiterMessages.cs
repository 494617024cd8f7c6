using System.Collections.Immutable;
using static Quorate.Contracts.Catalogue.MessageComponent;
using static Quorate.Contracts.Catalogue.MessageSeverity;

namespace Quorate.Contracts.Catalogue;

/// <summary>#1130 and #1131: a database that forgot. Our own.</summary>
internal static class ArbiterMessages
{
    public static ImmutableArray<MessageDefinition> All { get; } =
    [
        new(CatalogueMessage.ArbiterWentBack, Alert, Quorum,
            "The database lost committed data: found <point>, expected at least <point>", ["Stored", "Highest"],
            "A backup was restored, or a standby without the latest commits was promoted. "
            + "The database no longer shows reliably where services run. Quorum dissolves and no node gets a lease.",
            "If a newer copy of the database exists, stop the quorum replicas and restore that copy. "
            + "Otherwise run `quorate arbiter status`, make sure that no node runs services, and run `quorate arbiter accept`."),

        new(CatalogueMessage.ArbiterAccepted, Warning, Quorum,
            "A database that lost committed data was accepted, era <number> begins", ["Era"],
            "An operator accepted a database that lost committed data. Each node must rejoin or be fenced before its services are placed.",
            "Check the configuration and which services are enabled. Repeat the commands and configuration changes that were lost."),
    ];
}
