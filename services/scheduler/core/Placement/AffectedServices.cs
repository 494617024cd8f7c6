using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Domains;
using Quorate.Scheduler.Core.Placement.Clones;
using Quorate.Scheduler.Core.Placement.Constraints;
using Quorate.Scheduler.Core.Placement.Planners;
using Quorate.Scheduler.Core.Placement.Rules;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>Selects the services that get a plan for an event, so that the cost follows the event and not the cluster's size.</summary>
/// <remarks>Source: rgmanager.md 4.3; rule S13.</remarks>
internal static class AffectedServices
{
    /// <summary>The services that the event affects, and those that must be planned together with them.</summary>
    public static List<ServiceRecord> Of(PlacementState state, PlacementEvent cause)
    {
        IEnumerable<ServiceRecord> known = cause is PlacementEvent.ServicesNeedPlacement named
            ? named.Services.Distinct().Select(state.Find).OfType<ServiceRecord>()
            : state.Situation.Services;

        // Parked services are left out first, because their records may be invalid.
        IEnumerable<ServiceRecord> direct = known.Where(record => !state.IsParked(record.Name) && cause switch
        {
            PlacementEvent.NodeChanged change => IsAffectedBy(state.Situation, record, change),
            PlacementEvent.Sweep => NeedsSweep(state, record),
            _ => true,
        });
        return [.. new StopOrderPlanner(state).Widen(state.Held.WithRivals(state.Eviction?.Widen(direct, cause) ?? direct), cause)];
    }

    /// <summary>True if an edit changed the service's own placement rules after its node was chosen.</summary>
    public static bool HasNewRules(PlacementSituation situation, ServiceRecord record) =>
        record.PlacedBy is { } rules && rules != situation.Configuration.PlacementRulesOf(record.Name);

    /// <summary>True for a service that waits for a node, must leave its node, or whose owner is not online.</summary>
    public static bool IsOutOfPlace(PlacementSituation situation, ServiceRecord record) => record switch
    {
        { AwaitsMigration: true } => true,
        { Owner: { } owner, OwnerIncarnation: not null } =>
            situation.Membership.OfOwner(record) != OwnerStanding.Online
            || (record.State == ServiceState.Started && situation.Membership.IsDrained(owner))
            || situation.Membership.IsEvacuating(owner)
            || record.FailedMigration is not null
            || situation.Configuration.FindService(record.Name) is null,
        { Journey: not null } => record.AwaitsPlacement,
        // It was removed from the configuration, or added again.
        _ when record.IsRemoved == (situation.Configuration.FindService(record.Name) is not null) => true,
        _ => record.State is ServiceState.Stopped or ServiceState.Uninitialized or ServiceState.Recovering,
    };

    /// <summary>True if the service's node, state or resources may differ from what the rules require.</summary>
    private static bool NeedsSweep(PlacementState state, ServiceRecord record) =>
        IsOutOfPlace(state.Situation, record)
        || (record.Owner is not null && state.Situation.Changes.ContainsKey(record.Name))
        || DependencyRules.ReasonToStop(state, record) is not null
        || state.Constraints.AreViolatedBy(record)
        || record.Bans is not null
        || NodeRequirements.ObjectionToStay(state, record) is not null
        || Preferences.HasTargetMoved(state, record)
        || (record is { State: ServiceState.Started, Owner: { } owner } && state.Configuration.FindService(record.Name) is { } definition
            && (Rankings.Applies(definition) || Promotion.IsFoundPromoted(state, definition, owner)))
        || record.IncompleteReason != IncompleteServices.Describe(state.Configuration.FindService(record.Name))
        || (record.State == ServiceState.Started
            && (HasNewRules(state.Situation, record) || !record.Newcomers.IsEmpty || state.Configuration.ResourceManager.IsDisabled));

    private static bool IsAffectedBy(PlacementSituation situation, ServiceRecord record, PlacementEvent.NodeChanged change) =>
        IsOutOfPlace(situation, record)
        || (record.Owner is not null && situation.Configuration.FindService(record.Name) is { } definition
            && ((!change.Up.IsEmpty && !definition.Preferences.IsEmpty)
                || (FailoverDomainScore.DomainOf(definition, situation.Configuration) is { } domain
                    && (HasMember(domain, change.Up) || (record.State == ServiceState.Started && HasMember(domain, change.Down))))));

    private static bool HasMember(FailoverDomain domain, ImmutableArray<NodeName> nodes) =>
        domain.Members.Any(member => nodes.Contains(member.Node));
}
