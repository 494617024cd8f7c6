using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core.Placement.State;

/// <summary>Counts the services on each node, by the node's index. The members of a clone do not count as load.</summary>
internal sealed class NodeOccupancy
{
    private readonly int[] _services;
    private readonly int[] _exclusives;

    /// <summary>Begins with the services that may run now, including those whose records were not loaded.</summary>
    public NodeOccupancy(SituationIndex index)
    {
        PlacementSituation situation = index.Situation;
        (_services, _exclusives) = (new int[situation.Configuration.Nodes.Length], new int[situation.Configuration.Nodes.Length]);
        index.Occupants.ForEach(occupant => Add(occupant.Node, occupant.Definition, 1));
        foreach (NodeLoad load in situation.OtherLoad.Where(load =>
            load.Incarnation is not { } incarnation || situation.Membership.Of(load.Node, incarnation) != OwnerStanding.Ended))
        {
            Add(index.IndexOf(load.Node), null, load.Services);
        }
    }

    public int ServicesOn(int node) => _services[node];

    public int ExclusivesOn(int node) => _exclusives[node];

    /// <summary>A negative count removes services. A negative index, which means no configured node, is ignored.</summary>
    public void Add(int node, ServiceDefinition? definition, int count)
    {
        if (node >= 0)
        {
            _services[node] += definition?.InClone is null ? count : 0;
            _exclusives[node] += definition?.Exclusive > 0 ? count : 0;
        }
    }
}
