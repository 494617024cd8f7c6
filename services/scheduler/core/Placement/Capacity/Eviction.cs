using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.Planners;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Capacity;

/// <summary>Makes room for a service that has no node, by moving or stopping services of a lower priority.</summary>
internal sealed class Eviction(PlacementState state, CapacityLedger capacity)
{
    private bool? _isSearching;

    /// <summary>The services that must leave their nodes, and for whom.</summary>
    public OrderedDictionary<ServiceName, ServiceName> Evicted { get; } = [];

    private ClusterConfiguration Configuration => state.Configuration;

    /// <summary>The services that use capacity, by node, the least important first.</summary>
    private ILookup<NodeName?, (ServiceDefinition Definition, ServiceRecord Record)> Users => field ??= (
        from definition in Configuration.Services.Reverse()
        let record = state.Find(definition.Name)
        where definition.Uses is not null && record is not null
        orderby definition.Priority descending
        select (definition, record)).ToLookup(user => state.PresentNodeOf(user.record));

    /// <summary>A service that is being searched for may turn out to run on another node than the one that is kept for it.</summary>
    public bool IsSearching =>
        _isSearching ??= state.Index.Unsettled.Exists(record => record.Pending is { Search: not null } && UsesRoom(record.Name));

    /// <summary>Adds all that wait for room, so that a less important service does not take it just because it asks first.</summary>
    public IEnumerable<ServiceRecord> Widen(IEnumerable<ServiceRecord> affected, PlacementEvent cause) =>
        cause is PlacementEvent.ServicesNeedPlacement named && named.Services.Any(UsesRoom)
            ? affected.UnionBy(
                state.Situation.Services.Where(record =>
                    AffectedServices.IsOutOfPlace(state.Situation, record) && UsesRoom(record.Name) && !state.IsParked(record.Name)),
                record => record.Name)
            : affected;

    /// <summary>Reserves the room, and returns its node; null if no node can get enough.</summary>
    public NodeName? MakeRoom(ServiceContext context)
    {
        // A service that cannot start would otherwise interrupt the others with each retry.
        if (context.Record is { StartFailures: > 0, Journey: null or { RequestIds.IsEmpty: true } } || context.Membership.IsMaintenance)
        {
            return null;
        }

        NodeName? requested = StartPlanner.RequestedNode(context);
        var choices =
            from index in Enumerable.Range(0, context.Scores.Length)
            let score = context.Scores[index]
            where CapacityLedger.IsShortage(score.Objection) && context.Membership.IsAvailable(score.Node)
            let victims = VictimsOn(index, context.Definition)
            where victims is not null
            orderby victims.Min(victim => (int?)victim.Priority) ?? int.MaxValue descending,
                victims.Count, score.Node != requested, score.Score descending
            select (score.Node, Victims: victims);
        if (choices.FirstOrDefault() is not (var node, { } evicted))
        {
            return null;
        }

        capacity.Reserve(context.Definition, context.Record, node);
        foreach (ServiceDefinition victim in IsSearching ? [] : evicted)
        {
            Evicted[victim.Name] = context.Record.Name;
        }

        return node;
    }

    /// <summary>Replaces the plans that would leave an evicted service on its node.</summary>
    public void ReplacePlans(List<ServicePlan> plans, PlacementEvent cause)
    {
        if (Evicted.Count == 0)
        {
            return;
        }

        plans.RemoveAll(plan => plan.Action == PlacementAction.LeaveAlone && Evicted.ContainsKey(plan.Service));
        ServicePlan[] evictions =
        [
            .. from name in Evicted.Keys.Except(plans.Select(plan => plan.Service))
               let definition = Configuration.ServicesByName[name]
               orderby definition.Priority
               select Plan(new(state, state.Index.Records[name], definition, cause)),
        ];
        plans.AddRange(evictions);
    }

    private ServicePlan Plan(ServiceContext context)
    {
        string reason = $"{Evicted[context.Record.Name]} has a higher priority and needs its room on {context.Record.Owner}";
        ServiceContext others = context.Excluding(node => node == context.Record.Owner ? "it is leaving this node" : null);
        return context.Record.StartFailures == 0 && others.BestNode() is { } target
            ? context.MoveTo(target, $"{reason}; moving to {target}", mustLeave: false)
            : context.Stop(reason);
    }

    private bool UsesRoom(ServiceName name) => Configuration.FindService(name) is { Uses: not null };

    /// <summary>The least important services that suffice, beside those that leave anyway; null if all together do not.</summary>
    private List<ServiceDefinition>? VictimsOn(int node, ServiceDefinition wanted)
    {
        List<ServiceDefinition> leaving = [], victims = [];
        foreach ((ServiceDefinition definition, ServiceRecord record) in Users[state.Nodes[node].Name])
        {
            if (record.Owner is null || !state.IsManaged(record))
            {
                continue;
            }

            if (Evicted.ContainsKey(record.Name) || state.FutureNodeOf(record) != record.Owner)
            {
                leaving.Add(definition);
            }
            else if (record.IsSteady && YieldsTo(definition, wanted))
            {
                victims.Add(definition);
            }
        }

        if (!capacity.Table.Fits(wanted, node, [], leaving.Concat(victims)))
        {
            return null;
        }

        for (int spared = victims.Count - 1; spared >= 0; spared--)
        {
            if (capacity.Table.Fits(wanted, node, [], leaving.Concat(victims.Where((_, index) => index != spared))))
            {
                victims.RemoveAt(spared);
            }
        }

        return victims;
    }

    /// <summary>A service is as important as any that needs it.</summary>
    private bool YieldsTo(ServiceDefinition victim, ServiceDefinition wanted) =>
        victim.HeldPriority > wanted.Priority && victim.InClone is null
        && ServiceGraph.Reach(victim.Name, Needing)
            .All(other => Configuration.FindService(other)?.HeldPriority > wanted.Priority
                || (other != wanted.Name && state.Find(other) is { IsSwitchedOff: true }));

    private IEnumerable<ServiceName> Needing(ServiceName name) => Configuration.DependentsOf(name)
        .Where(other => other.Needs.Contains(name)).Concat(Configuration.FollowersOf(name)).Select(other => other.Name);
}
