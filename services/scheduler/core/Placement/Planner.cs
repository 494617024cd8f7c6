using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.Clones;
using Quorate.Scheduler.Core.Placement.Constraints;
using Quorate.Scheduler.Core.Placement.Planners;
using Quorate.Scheduler.Core.Placement.Reasons;
using Quorate.Scheduler.Core.Placement.Search;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>Decides where the services that an event affects will run.</summary>
/// <remarks>
/// A pass plans one service after the other. If the <see cref="Lookahead"/> finds that the first pass leaves a service down that could
/// run, a second pass replaces it. Source: rgmanager.md 3.10, 3.11, 4.3 and 4.4.
/// </remarks>
public static class Planner
{
    /// <summary>Plans for the <see cref="AffectedServices"/>. The others count only as load and for the constraints.</summary>
    /// <returns>A plan for each, in name order. Apply each with <see cref="Lifecycle.Apply"/>.</returns>
    public static PlacementPlan Plan(PlacementSituation situation, PlacementEvent cause)
    {
        PlacementState state = new(situation);
        List<ServiceRecord> affected = AffectedServices.Of(state, cause);
        GroupPlacement groups = GroupPlacement.For(state, affected, cause);
        List<ServicePlan> plans = RunPass(state, affected, cause, groups);
        Assignment? assignment = Lookahead.Find(state, plans, cause, groups);
        if (assignment is not null && Lookahead.Corrects(assignment, plans) && !FirstChoiceForecast.IsNoWorse(assignment, plans))
        {
            state = new(assignment);
            plans = RunPass(state, affected, cause, groups.OnlyNotes());
        }

        return new PlacementPlan([.. plans.Select(new WaitReasons(state, assignment).Complete).OrderBy(plan => plan.Service)]);
    }

    /// <summary>Exclusive services go first, because they are the hardest to place.</summary>
    private static List<ServicePlan> RunPass(
        PlacementState state, List<ServiceRecord> affected, PlacementEvent cause, GroupPlacement groups)
    {
        (ClusterConfiguration configuration, StopOrderPlanner stops) = (state.Configuration, new(state));
        HashSet<ServiceName> named = [.. affected.Select(record => record.Name)];
        Dictionary<ServiceName, ServicePlan> earlier = PlaceEarlierStarts(state);
        IEnumerable<ServiceRecord> inOrder = affected
            .Concat((state.Correction?.Leaving ?? groups.Movers).Where(record => named.Add(record.Name)))
            .OrderBy(record => configuration.FindService(record.Name) is { Exclusive: > 0 and var rank } ? rank : int.MaxValue)
            .ThenBy(record => configuration.FindService(record.Name)?.InClone?.Node is null)
            .ThenBy(record => state.Capacity is null ? 0 : Followers.PriorityOf(state, record.Name))
            .ThenBy(record => configuration.PreferenceDepthOf(record.Name) ?? 0)
            .ThenBy(record => configuration.FindService(record.Name)?.Priority)
            .ThenBy(record => configuration.FindService(record.Name)?.HasDefaultPriority)
            .ThenBy(record => configuration.PositionOf(record.Name))
            .ThenBy(record => record.Name);
        List<ServicePlan> plans = [.. inOrder
            .Select(record => earlier.GetValueOrDefault(record.Name) ?? state.Renames.Plan(record) ?? PlanOne(record))
            .Select(state.Held.MarkWait)];
        foreach (ServiceRecord record in state.Displacement.Displaced.Keys)
        {
            if (named.Add(record.Name)
                || plans.RemoveAll(plan => plan.Service == record.Name && plan.Action == PlacementAction.LeaveAlone) > 0)
            {
                plans.Add(state.Displacement.Plan(new(state, record, configuration.ServicesByName[record.Name], cause)));
            }
        }

        state.Eviction?.ReplacePlans(plans, cause);
        return plans.ConvertAll(stops.WithTimeout);

        ServicePlan PlanOne(ServiceRecord record)
        {
            ServiceContext? context = configuration.FindService(record.Name) is { } definition
                ? new(state, record, definition, cause) { Groups = groups } : null;
            return stops.Continue(record, context)
                ?? (context is null ? RemovedServicePlanner.Plan(state, record) : stops.Plan(context) ?? ServicePlanner.Plan(context));
        }
    }

    /// <summary>The starts for another cause of the same evaluation are carried out, so the filters must count them.</summary>
    private static Dictionary<ServiceName, ServicePlan> PlaceEarlierStarts(PlacementState state)
    {
        Dictionary<ServiceName, ServicePlan> starts = [];
        foreach ((ServiceName name, ServicePlan plan) in state.Situation.Earlier)
        {
            if (plan is { GivesNode: true, Interrupts: false, Rename: null, Node: { } node } && state.Find(name) is { } record
                && state.Configuration.FindService(name) is { } definition)
            {
                state.Place(node, definition, record);
                starts[name] = plan;
            }
        }

        return starts;
    }
}
