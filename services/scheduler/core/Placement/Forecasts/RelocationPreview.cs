using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.Capacity;
using Quorate.Scheduler.Core.Placement.Reasons;
using Quorate.Scheduler.Core.Placement.Rules;

namespace Quorate.Scheduler.Core.Placement.Forecasts;

/// <summary>Runs the planner as if a running service had stopped, so that it is not interrupted for a move that cannot succeed.</summary>
/// <remarks>Source: rgmanager.md 3.7, step 1, which refuses a target because of an exclusive service (-7).</remarks>
internal static class RelocationPreview
{
    /// <summary>Why the target cannot take the service, or the service would return to its owner; null if it may move.</summary>
    /// <remarks>Also null after an internal error of the planner, which the next evaluation reports.</remarks>
    public static (ResultCode Code, string Reason)? Refusal(ServiceSituation situation, NodeName? target)
    {
        NodeName? owner = situation.Service.Owner;
        if (Plan(situation, target) is not { } plan)
        {
            return null;
        }

        if (target is { } wanted && plan.Node != wanted && RefusalOfTarget(situation.Definition, plan, wanted) is { } refusal)
        {
            return (ResultCode.Depend, $"{refusal}; it stays on {owner}");
        }

        // With any other action, the service waits until others have made room.
        bool returns = plan.Action == PlacementAction.GiveUp || (plan.Action == PlacementAction.Start && plan.Node == owner)
            || plan.AwaitedNode == owner;
        string objections = plan.Scores.Where(score => score.Node != owner).Objections();
        return returns ? (ResultCode.Relocated, $"no other node can take it: {objections}; it stays on {owner}") : null;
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
        return FaultIsolatingPlanner.Plan(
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

    /// <summary>For other objections, the service goes to another node, as in rgmanager.</summary>
    private static string? RefusalOfTarget(ServiceDefinition? definition, ServicePlan plan, NodeName target) =>
        plan.Scores.FirstOrDefault(score => score.Node == target).Objection is not { } objection ? null
        : NodeFilters.IsAboutExclusivity(objection) ? $"{target} {objection}"
        : definition is not null && (NodeRequirements.AppliesTo(definition) || Rankings.Applies(definition)
            || CapacityLedger.IsShortage(objection) || plan.IsDiverted) ? $"{target} cannot take it: {objection}"
        : null;
}
