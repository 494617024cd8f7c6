using System.Collections.Immutable;
using Quorate.Contracts;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>What would become of a relocation, asked of the same planner before anything stops.</summary>
/// <remarks>
/// Source: rgmanager.md 3.7 step 1: a target that an exclusive service is in the way of is refused at once (-7); DESIGN 9: no outage for nothing.
/// </remarks>
internal static class Foresight
{
    /// <summary>Why a running service would only come back to its owner, or must not be asked to go where an exclusive service is in the way; null when it is worth trying.</summary>
    public static (ResultCode Code, string Reason)? RefusalOfRelocation(ServiceSituation situation, NodeName? target)
    {
        ServiceRecord service = situation.Service;
        if (Plan(situation, target) is not { } plan)
        {
            // An error of our own, which is told where services are placed: no reason to refuse what an operator wants.
            return null;
        }

        // Anything but a start or giving up: others make room first, so the planner has found a way.
        bool leadsBack = plan.Action == PlacementAction.GiveUp || (plan.Action == PlacementAction.Start && plan.Node == service.Owner)
            || plan.AwaitedNode == service.Owner;
        return target is { } wanted && plan.Node != wanted && ObjectionOf(plan, wanted) is { } objection
            && (NodeFilters.IsAboutExclusivity(objection) ? $"{wanted} {objection}"
                : situation.Definition is { } definition
                    && (NodeRequirements.AppliesTo(definition) || Rankings.Applies(definition) || Room.IsLacking(objection)
                        || plan.IsDiverted)
                    ? $"{wanted} cannot take it: {objection}"
                : null) is { } refusal
            ? (ResultCode.Depend, $"{refusal}; it stays on {service.Owner}")
            : leadsBack ? (ResultCode.Relocated, $"no other node can take it: {Objections(plan, service.Owner)}; it stays on {service.Owner}")
            : null;
    }

    /// <summary>The node that would take a running service from its owner; null if none but the excluded ones can.</summary>
    public static NodeName? OtherNode(ServiceSituation situation, params ImmutableArray<NodeName> excluded) =>
        Plan(situation, target: null, excluded) is { } plan && (plan.Node ?? plan.AwaitedNode) is { } node
        && node != situation.Service.Owner && !excluded.Contains(node) ? node : null;

    /// <summary>The plan for a running service once it has stopped for a relocation.</summary>
    public static ServicePlan? Plan(ServiceSituation situation, NodeName? target, params ImmutableArray<NodeName> excluded)
    {
        ServiceRecord service = situation.Service;
        ServiceRecord stopped = service with
        {
            State = ServiceState.Stopped,
            Owner = null,
            OwnerIncarnation = null,
            Journey = new(Intent.Relocate) { Target = target, Origin = service.Owner, Tried = excluded, RequestIds = [""] },
        };
        return SturdyPlanner.Plan(
            new PlacementSituation
            {
                Configuration = situation.Configuration,
                Membership = situation.Membership,
                Services = [.. situation.Others, stopped],
                OtherLoad = situation.OtherLoad ?? [],
                Parked = situation.Parked,
                Attributes = situation.Attributes,
                Now = situation.Now,
            },
            new PlacementEvent.ServicesNeedPlacement([service.Name])).Services.FirstOrDefault(plan => plan.Service == service.Name);
    }

    private static string? ObjectionOf(ServicePlan plan, NodeName node) => plan.Scores.FirstOrDefault(score => score.Node == node).Objection;

    private static string Objections(ServicePlan plan, NodeName? owner) =>
        string.Join("; ", plan.Scores.Where(score => score.Objection is not null && score.Node != owner).Select(score => $"{score.Node}: {score.Objection}"));
}
