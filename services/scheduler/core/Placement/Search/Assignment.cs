using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.Capacity;
using Quorate.Scheduler.Core.Placement.Rules;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Search;

/// <summary>Where the services will run when all operations that are in progress or planned have succeeded.</summary>
/// <remarks>It only chooses nodes. Whether a service may start there already is for the <see cref="NodeFilters"/> to say.</remarks>
internal sealed class Assignment(PlacementState state)
{
    private readonly List<SearchEntry>[] _residents = [.. state.Nodes.Select(_ => new List<SearchEntry>())];
    private readonly long[][] _free = [.. state.Capacity?.Table.Supplies.Select(supply => supply.Offered.ToArray()) ?? []];

    public PlacementState State => state;

    public NodeOccupancy Occupancy { get; } = new(state.Index);

    /// <summary>The services that a search can affect. All others are only counted.</summary>
    public OrderedDictionary<ServiceName, SearchEntry> Entries { get; } = [];

    public List<SearchEntry> ResidentsOf(int node) => _residents[node];

    public long Free(Supply supply, int node) => _free[supply.Index][node];

    /// <summary>Adds load to a node, or removes it with a negative count.</summary>
    public void Count(int node, ServiceDefinition? definition, Demand[] demands, int count)
    {
        Occupancy.Add(node, definition, count);
        Take(node, demands, count);
    }

    /// <summary>Changes only the free capacity.</summary>
    public void Take(int node, Demand[] demands, int count)
    {
        foreach (Demand demand in demands)
        {
            _free[demand.Supply.Index][node] -= count * demand.Value;
        }
    }

    public void Put(SearchEntry entry, int node)
    {
        if (entry.IsPlaced)
        {
            Count(entry.Node, entry.Definition, entry.Demands, -1);
            _residents[entry.Node].RemoveAt(_residents[entry.Node].LastIndexOf(entry));
        }

        entry.Node = node;
        if (entry.IsPlaced)
        {
            Count(node, entry.Definition, entry.Demands, 1);
            _residents[node].Add(entry);
        }
    }

    /// <summary>True if no other service is in the way.</summary>
    public bool Fits(SearchEntry entry, int node) =>
        Shortage(entry, node) is null && !BreaksExclusivity(entry, node) && Opponent(entry, node) is null;

    /// <summary>The first amount that the node lacks for the service, and how much of it.</summary>
    public Demand? Shortage(SearchEntry entry, int node)
    {
        foreach (Demand demand in entry.Demands)
        {
            if ((entry.Node == node ? 0 : demand.Value) - Free(demand.Supply, node) is > 0 and long lack)
            {
                return demand with { Value = lack };
            }
        }

        return null;
    }

    public bool BreaksExclusivity(SearchEntry entry, int node) => entry.Definition.InClone is null
        && (entry.Definition.Exclusive > 0 ? Occupancy.ServicesOn(node) > (entry.Node == node ? 1 : 0) : Occupancy.ExclusivesOn(node) > 0);

    /// <summary>The first service whose relation to this one forbids the node.</summary>
    public static SearchEntry? Opponent(SearchEntry entry, int node)
    {
        foreach ((SearchEntry other, Relation relation) in entry.Relations)
        {
            if (other.IsPlaced && (relation == Relation.NotBoth || (relation == Relation.SameNode) != (other.Node == node)))
            {
                return other;
            }
        }

        return null;
    }

    /// <summary>The instance of that node, or the one service that is followed; null if it cannot run.</summary>
    public SearchEntry? HostFor(SearchEntry[] hosts, int node) =>
        Array.Find(hosts, host => !host.IsOff && (host.Definition.InClone?.Node is not { } own || own == state.Nodes[node].Name));

    public bool HasHosts(SearchEntry entry, int node)
    {
        foreach (SearchEntry[] hosts in entry.Hosts)
        {
            if (HostFor(hosts, node)?.Node != node)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>True for a placed service whose dependencies and hosts have started.</summary>
    public bool IsReady(SearchEntry entry) => entry.Needs.Select(need => need.Entry)
        .Concat(entry.Hosts.Select(each => HostFor(each, entry.Node)))
        .All(needed => needed?.Record.State == ServiceState.Started);

    /// <summary>True if the assignment has all that the service needs to run on a node.</summary>
    public bool Supports(SearchEntry entry, int node)
    {
        foreach ((SearchEntry needed, bool isHard) in entry.Needs)
        {
            if ((isHard || node != entry.Home) && needed is not { IsPlaced: true, IsOff: false })
            {
                return false;
            }
        }

        return HasHosts(entry, node);
    }
}
