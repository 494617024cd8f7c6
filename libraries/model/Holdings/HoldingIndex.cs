using System.Collections.Frozen;
using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;

namespace Quorate.Model.Holdings;

/// <summary>What the services of one configuration hold, and where that overlaps.</summary>
public sealed class HoldingIndex
{
    private readonly FrozenDictionary<ServiceName, ImmutableArray<Holding>> _held;
    private readonly ILookup<ServiceName, SharedHolding> _shared;
    private readonly Lazy<ILookup<string, ServiceName>> _bySignature;

    internal HoldingIndex(ImmutableArray<ServiceDefinition> services)
    {
        _held = services.ToFrozenDictionary(service => service.Name, service => ResourceHoldings.OfTree(service.Tree));

        // A clone holds its things on all of its nodes at once, so it keeps no service from a node. See CloneHoldings.
        _shared = FindShared([.. services.Where(service => service.InClone is null)
                .SelectMany(service => _held[service.Name].Select(holding => (service.Name, holding)))])
            .ToLookup(pair => pair.Service, pair => pair.Shared);
        _bySignature = new(() => services.Where(service => service.InClone is null)
            .ToLookup(service => Renaming.SignatureOf(service.Tree), service => service.Name));
    }

    /// <summary>What a service holds; empty for one that is not configured.</summary>
    public ImmutableArray<Holding> Of(ServiceName service) => _held.GetValueOrDefault(service, []);

    /// <summary>The provable overlaps of a service with others, except references to one script or daemon.</summary>
    public IEnumerable<SharedHolding> SharedBy(ServiceName service) => _shared[service];

    /// <summary>The services with which a service shares a device, an address or a guest.</summary>
    public IEnumerable<ServiceName> RivalsOf(ServiceName service) =>
        _shared[service].Where(shared => shared.IsExclusive).Select(shared => shared.Service).Distinct();

    /// <summary>The name that a service has in another configuration; null unless it was purely and unambiguously renamed.</summary>
    internal ServiceName? RenamedIn(HoldingIndex other, ServiceDefinition service)
    {
        if (other._held.ContainsKey(service.Name) || Of(service.Name).IsEmpty)
        {
            return null;
        }

        string signature = Renaming.SignatureOf(service.Tree);
        return _bySignature.Value[signature].Where(name => !other._held.ContainsKey(name)).Take(2).Count() == 1
            && other._bySignature.Value[signature].Where(name => !_held.ContainsKey(name)).Take(2).ToList() is [var renamed]
            ? renamed
            : null;
    }

    /// <summary>Each holding looks up its own key and those of what contains it, so that the work does not grow with all pairs.</summary>
    internal static IEnumerable<(ServiceName Service, SharedHolding Shared)> FindShared(List<(ServiceName Service, Holding Held)> all)
    {
        var byKey = all.Where(entry => entry.Held.IsCertain).GroupBy(entry => (entry.Held.Kind, entry.Held.Key))
            .ToDictionary(group => group.Key, group => group.ToLookup(entry => entry.Held));
        foreach ((ServiceName service, Holding own) in all.Where(entry => entry.Held.IsCertain))
        {
            foreach (var holders in KeysAround(own.Key).SelectMany(key => byKey.GetValueOrDefault((own.Kind, key))?.AsEnumerable() ?? []))
            {
                Holding held = holders.Key;
                Overlap overlap = IsIntended(own, held) ? Overlap.None : own.OverlapWith(held);
                foreach ((ServiceName other, _) in overlap >= Overlap.Nested ? holders.Where(entry => entry.Service != service) : [])
                {
                    yield return (service, new(own, other, held, overlap));
                    if (overlap == Overlap.Nested)
                    {
                        yield return (other, new(held, service, own, overlap));
                    }
                }
            }
        }
    }

    private static IEnumerable<string> KeysAround(string key)
    {
        for (int end = key.Length; end > 0; end = key.LastIndexOf('/', end - 1))
        {
            yield return key[..end];
        }
    }

    /// <summary>One definition serves several services as separate instances. A unit has only one instance.</summary>
    private static bool IsIntended(Holding one, Holding other) => one.Resource == other.Resource && !one.IsExclusive
        && one.Kind != HoldingKind.MountPoint && !one.Resource.StartsWith("systemd:", StringComparison.Ordinal);
}
