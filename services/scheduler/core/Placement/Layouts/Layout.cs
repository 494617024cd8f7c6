using Quorate.Contracts;

namespace Quorate.Scheduler.Core.Placement.Layouts;

/// <summary>Where the services will run when all operations that are in progress or planned have succeeded.</summary>
/// <remarks>It only chooses nodes. Whether a service may start there already is for the <see cref="NodeFilters"/> to say.</remarks>
internal sealed class Layout(Board board)
{
    private readonly List<LayoutEntry>[] _residents = [.. board.Nodes.Select(_ => new List<LayoutEntry>())];
    private readonly long[][] _free = [.. board.Room?.Table.Supplies.Select(supply => supply.Offered.ToArray()) ?? []];
    private readonly int[] _services = new int[board.Nodes.Length];
    private readonly int[] _exclusives = new int[board.Nodes.Length];

    public Board Board => board;

    /// <summary>The services that a search can affect. All others are only counted.</summary>
    public OrderedDictionary<ServiceName, LayoutEntry> Entries { get; } = [];

    public List<LayoutEntry> ResidentsOf(int node) => _residents[node];

    public int ServicesOn(int node) => _services[node];

    public long Free(Supply supply, int node) => _free[supply.Index][node];

    /// <summary>Adds load to a node, or removes it with a negative count.</summary>
    public void Count(int node, Model.Configuration.ServiceDefinition? definition, Demand[] demands, int count)
    {
        _services[node] += definition?.InClone is null ? count : 0;
        _exclusives[node] += definition?.Exclusive > 0 ? count : 0;
        foreach (Demand demand in demands)
        {
            _free[demand.Supply.Index][node] -= count * demand.Value;
        }
    }

    public void Put(LayoutEntry entry, int node)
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
    public bool Fits(LayoutEntry entry, int node) =>
        Shortage(entry, node) is null && !BreaksExclusivity(entry, node) && Opponent(entry, node) is null;

    /// <summary>The first amount that the node lacks for the service, and how much of it.</summary>
    public Demand? Shortage(LayoutEntry entry, int node)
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

    public bool BreaksExclusivity(LayoutEntry entry, int node) => entry.Definition.InClone is null
        && (entry.Definition.Exclusive > 0 ? _services[node] > (entry.Node == node ? 1 : 0) : _exclusives[node] > 0);

    /// <summary>The first service whose relation to this one forbids the node.</summary>
    public static LayoutEntry? Opponent(LayoutEntry entry, int node)
    {
        foreach ((LayoutEntry other, Relation relation) in entry.Relations)
        {
            if (other.IsPlaced && (relation == Relation.NotBoth || (relation == Relation.SameNode) != (other.Node == node)))
            {
                return other;
            }
        }

        return null;
    }

    /// <summary>The instance of that node, or the one service that is followed; null if it cannot run.</summary>
    public LayoutEntry? HostFor(LayoutEntry[] hosts, int node) =>
        Array.Find(hosts, host => !host.IsOff && (host.Definition.InClone?.Node is not { } own || own == board.Nodes[node].Name));

    public bool HasHosts(LayoutEntry entry, int node)
    {
        foreach (LayoutEntry[] hosts in entry.Hosts)
        {
            if (HostFor(hosts, node)?.Node != node)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>True for a placed service whose dependencies and hosts have started.</summary>
    public bool IsReady(LayoutEntry entry) => entry.Needs.Select(need => need.Entry)
        .Concat(entry.Hosts.Select(each => HostFor(each, entry.Node)))
        .All(needed => needed?.Record.State == ServiceState.Started);

    /// <summary>True if the layout has all that the service needs to run on a node.</summary>
    public bool Supports(LayoutEntry entry, int node)
    {
        foreach ((LayoutEntry needed, bool isHard) in entry.Needs)
        {
            if ((isHard || node != entry.Home) && needed is not { IsPlaced: true, IsOff: false })
            {
                return false;
            }
        }

        return HasHosts(entry, node);
    }
}
