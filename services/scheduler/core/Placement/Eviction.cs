using Quorate.Contracts;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>Makes room for a service that has no node, by moving or stopping services of a lower priority.</summary>
internal sealed class Eviction(Board board, Room room)
{
    private bool? _isSearching;

    /// <summary>The services that must leave their nodes, and for whom.</summary>
    public OrderedDictionary<ServiceName, ServiceName> Evicted { get; } = [];

    private ClusterConfiguration Configuration => board.Situation.Configuration;

    /// <summary>The services that use capacity, by node, the least important first.</summary>
    private ILookup<NodeName?, (ServiceDefinition Definition, ServiceRecord Record)> Users => field ??= (
        from definition in Configuration.Services.Reverse()
        let record = board.Find(definition.Name)
        where definition.Uses is not null && record is not null
        orderby definition.Priority descending
        select (definition, record)).ToLookup(user => board.PlaceOf(user.record));

    /// <summary>A service that is being searched for may turn out to run on another node than the one that is kept for it.</summary>
    public bool IsSearching =>
        _isSearching ??= board.Census.Unsettled.Exists(record => record.Pending is { Search: not null } && UsesRoom(record.Name));

    /// <summary>Adds all that wait for room, so that a less important service does not take it just because it asks first.</summary>
    public IEnumerable<ServiceRecord> Widen(IEnumerable<ServiceRecord> concerned, PlacementEvent cause) =>
        cause is PlacementEvent.ServicesNeedPlacement named && named.Services.Any(UsesRoom)
            ? concerned.UnionBy(
                board.Situation.Services.Where(record =>
                    Concern.IsOutOfPlace(board.Situation, record) && UsesRoom(record.Name) && !board.IsParked(record.Name)),
                record => record.Name)
            : concerned;

    /// <summary>Reserves the room, and returns its node; null if no node can get enough.</summary>
    public NodeName? MakeRoom(Case @case)
    {
        // A service that cannot start would otherwise interrupt the others with each retry.
        if (@case.Record is { StartFailures: > 0, Journey: null or { RequestIds.IsEmpty: true } } || @case.Membership.IsMaintenance)
        {
            return null;
        }

        NodeName? requested = RestingServicePlanner.RequestedNode(@case);
        var choices =
            from index in Enumerable.Range(0, @case.Scores.Length)
            let score = @case.Scores[index]
            where Room.IsLacking(score.Objection) && @case.Membership.IsAvailable(score.Node)
            let victims = VictimsOn(index, @case.Definition)
            where victims is not null
            orderby victims.Min(victim => (int?)victim.Priority) ?? int.MaxValue descending,
                victims.Count, score.Node != requested, score.Score descending
            select (score.Node, Victims: victims);
        if (choices.FirstOrDefault() is not (var node, { } evicted))
        {
            return null;
        }

        room.Reserve(@case.Definition, @case.Record, node);
        foreach (ServiceDefinition victim in IsSearching ? [] : evicted)
        {
            Evicted[victim.Name] = @case.Record.Name;
        }

        return node;
    }

    /// <summary>The plan for a service that must leave.</summary>
    public ServicePlan Plan(Case @case)
    {
        string reason = $"{Evicted[@case.Record.Name]} has a higher priority and needs its room on {@case.Record.Owner}";
        Case others = @case.Excluding(node => node == @case.Record.Owner ? "it is leaving this node" : null);
        return @case.Record.StartFailures == 0 && others.Choose(Score.Illegal) is { } target
            ? @case.Moved(target, $"{reason}; moving to {target}", mustLeave: false)
            : @case.Stopped(reason);
    }

    private bool UsesRoom(ServiceName name) => Configuration.FindService(name) is { Uses: not null };

    /// <summary>The least important services that suffice, beside those that leave anyway; null if all together do not.</summary>
    private List<ServiceDefinition>? VictimsOn(int node, ServiceDefinition wanted)
    {
        List<ServiceDefinition> leaving = [], victims = [];
        foreach ((ServiceDefinition definition, ServiceRecord record) in Users[board.Nodes[node].Name])
        {
            if (record is not { Owner: not null, IsFrozen: false } || board.IsParked(record.Name))
            {
                continue;
            }

            if (Evicted.ContainsKey(record.Name) || board.WillBe(record) != record.Owner)
            {
                leaving.Add(definition);
            }
            else if (record is { State: ServiceState.Started, Journey: null, Pending: null } && YieldsTo(definition, wanted))
            {
                victims.Add(definition);
            }
        }

        if (!room.Table.Fits(wanted, node, [], leaving.Concat(victims)))
        {
            return null;
        }

        for (int spared = victims.Count - 1; spared >= 0; spared--)
        {
            if (room.Table.Fits(wanted, node, [], leaving.Concat(victims.Where((_, index) => index != spared))))
            {
                victims.RemoveAt(spared);
            }
        }

        return victims;
    }

    /// <summary>A service is as important as any that needs it.</summary>
    private bool YieldsTo(ServiceDefinition victim, ServiceDefinition wanted) =>
        victim.HeldPriority > wanted.Priority && victim.InClone is null
        && HardDependencies.Reach(victim.Name, Needing, passes: null)
            .All(other => Configuration.FindService(other)?.HeldPriority > wanted.Priority
                || (other != wanted.Name && board.Find(other) is { IsSwitchedOff: true }));

    private IEnumerable<ServiceName> Needing(ServiceName name) => Configuration.DependentsOf(name)
        .Where(other => other.Needs.Contains(name)).Concat(Configuration.FollowersOf(name)).Select(other => other.Name);
}
