using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.Constraints;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Forecasts;

/// <summary>Plans the next links of dependency chains for a simulation, at a cost that does not grow with the cluster.</summary>
/// <remarks>
/// A chain starts one link at a time, so planning the whole cluster for each link takes quadratic time. Here the planner sees only the
/// services that have become ready, and around them, fixed in place, those that can keep them off a node. If all can start that way, the
/// full plan would be the same, because it moves a running service only to let another start. Otherwise the caller plans in full.
/// </remarks>
internal sealed class ChainedStarts
{
    private const int FullRoundsMax = 10;

    private readonly PlacementSituation _situation;
    private readonly IReadOnlyDictionary<ServiceName, ServiceRecord> _records;
    private readonly Dictionary<NodeName, int> _load;
    private readonly List<ServiceName> _exclusive;

    /// <param name="situation">The whole cluster, in which nothing else is in progress.</param>
    /// <param name="records">The caller's records, which it updates after each plan.</param>
    public ChainedStarts(PlacementSituation situation, IReadOnlyDictionary<ServiceName, ServiceRecord> records)
    {
        (_situation, _records) = (situation, records);
        PlacementState state = new(situation);
        _load = Enumerable.Range(0, state.Nodes.Length).ToDictionary(index => state.Nodes[index].Name, state.Occupancy.ServicesOn);
        _exclusive = [.. situation.Services.Where(state.MayRun).Select(record => record.Name).Where(IsExclusive)];
    }

    private ClusterConfiguration Configuration => _situation.Configuration;

    /// <summary>Where services compete, only a full plan keeps nodes for the later links, so short chains are planned in full.</summary>
    public static bool IsDue(ClusterConfiguration configuration, int round) => !configuration.HasCompetition || round >= FullRoundsMax;

    /// <summary>The starts that follow those of these services; empty if there are none, or if they need a full plan.</summary>
    public ImmutableArray<ServicePlan> After(IReadOnlyCollection<ServiceName> started)
    {
        if (started.Any(name => Constraint.Of(Configuration, name).Any(constraint => constraint.ExcludesOther)))
        {
            return [];
        }

        ImmutableArray<ServiceName> ready = [.. started.SelectMany(Configuration.DependentsOf).DistinctBy(service => service.Name)
            .Where(IsReady).Select(service => service.Name)];
        if (ready.IsEmpty || ready.Any(name => _records[name] is not { Hold: null, Receiver: null, Journey: null, Pending: null }))
        {
            return [];
        }

        PlacementPlan plan = FaultIsolatingPlanner.Plan(Around(ready), new PlacementEvent.ServicesNeedPlacement(ready));
        if (plan.Services.Length != ready.Length || plan.Services.Any(service => service.Action != PlacementAction.Start))
        {
            return [];
        }

        foreach (ServicePlan start in plan.Services)
        {
            _load[start.Node.GetValueOrDefault()]++;
        }

        _exclusive.AddRange(ready.Where(IsExclusive));
        return plan.Services;
    }

    /// <summary>True if its presence can keep any other service off its node.</summary>
    private bool IsExclusive(ServiceName name) => Configuration.FindService(name) is { Exclusive: > 0 } or { Uses: not null };

    private bool IsReady(ServiceDefinition service) =>
        _records.GetValueOrDefault(service.Name) is { Owner: null, IsFrozen: false, AwaitsOperator: false } record
        && record.State is not (ServiceState.Disabled or ServiceState.Failed) && (record.WasEvaluated || service.IsAutostart)
        && !_situation.Parked.Contains(service.Name)
        && service.Needs.All(needed => _records.GetValueOrDefault(needed) is { State: ServiceState.Started });

    private PlacementSituation Around(ImmutableArray<ServiceName> ready)
    {
        ImmutableHashSet<ServiceName> neighbors = [.. ready
            .SelectMany(name => Constraint.Of(Configuration, name).Select(each => each.Other))
            .Concat(ready.SelectMany(name => Configuration.Holdings.RivalsOf(name)))
            .Concat(ready.SelectMany(name => Configuration.ServicesByName[name].Preferences.Select(preference => preference.Target)))
            .Concat(_exclusive).Except(ready).Where(_records.ContainsKey)];
        PlacementSituation near = _situation with
        {
            Services = [.. ready.Concat(neighbors.Order()).Select(name => _records[name])],
            Parked = neighbors,
            OtherLoad = [],
            Changes = ready.Where(_situation.Changes.ContainsKey).ToImmutableDictionary(name => name, name => _situation.Changes[name]),
        };
        PlacementState state = new(near);
        return near with
        {
            OtherLoad = [.. state.Nodes.Select((node, index) =>
                new NodeLoad(node.Name, null, _load[node.Name] - state.Occupancy.ServicesOn(index)))],
        };
    }
}
