using Quorate.Model.Clones;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Attributes;

namespace Quorate.Scheduler.Core.Placement.Capacity;

/// <summary>One named amount, by the index of the node. Less than nothing is free on a node that is overcommitted.</summary>
internal sealed record Supply(int Index, string Name, long[] Offered, long[] Free);

internal readonly record struct Demand(Supply Supply, long Value);

/// <summary>What the nodes offer, and what is left of it.</summary>
internal sealed class CapacityTable
{
    private readonly OrderedDictionary<string, Supply> _supplies = [];
    private readonly Dictionary<object, Demand[]> _demands = new(ReferenceEqualityComparer.Instance);
    private readonly ILookup<string, string> _reported;

    public CapacityTable(ClusterConfiguration configuration, AttributeTable? attributes)
    {
        _reported = (attributes?.Rows ?? []).Where(row => row.Node is null).ToLookup(row => row.Name, row => row.Value);
        for (int node = 0, count = configuration.Nodes.Length; node < count; node++)
        {
            foreach ((string name, long value) in configuration.Nodes[node].Capacity?.Pairs ?? [])
            {
                Supply supply = _supplies.GetValueOrDefault(name)
                    ?? (_supplies[name] = new(_supplies.Count, name, new long[count], new long[count]));
                supply.Offered[node] = supply.Free[node] = value;
            }
        }
    }

    public IEnumerable<Supply> Supplies => _supplies.Values;

    /// <summary>Without the amounts that no node offers.</summary>
    public Demand[] DemandsOf(ServiceDefinition service)
    {
        if (service.Uses is not { } uses)
        {
            return [];
        }

        object key = uses.AsksLibvirt ? service : uses;
        return _demands.TryGetValue(key, out Demand[]? known) ? known : _demands[key] = Resolve(
            uses.AsksLibvirt ? uses.With(_reported[Amounts.AttributePrefix + ResourceId.Of(service.Name.Name)].FirstOrDefault()) : uses);
    }

    public void Take(ServiceDefinition service, int node)
    {
        foreach ((Supply supply, long value) in DemandsOf(service))
        {
            supply.Free[node] -= value;
        }
    }

    /// <summary>True if a service fits on a node after some others have come, and some have left.</summary>
    public bool Fits(ServiceDefinition service, int node, IEnumerable<ServiceDefinition> coming, IEnumerable<ServiceDefinition> leaving) =>
        DemandsOf(service).All(own => own.Value + Sum(coming, own.Supply) <= own.Supply.Free[node] + Sum(leaving, own.Supply));

    public long Sum(IEnumerable<ServiceDefinition> services, Supply supply) =>
        services.SelectMany(DemandsOf).Where(demand => demand.Supply == supply).Sum(demand => demand.Value);

    private Demand[] Resolve(Amounts uses) =>
    [
        .. uses.Pairs.Where(pair => pair.Value > 0 && _supplies.ContainsKey(pair.Name))
            .Select(pair => new Demand(_supplies[pair.Name], pair.Value)),
    ];
}
