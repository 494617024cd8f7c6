using System.Collections.Frozen;
using System.Collections.Immutable;
using Quorate.Contracts;

namespace Quorate.Model.Configuration;

/// <summary>Orders services so that each comes after the targets of its preferences.</summary>
internal static class PreferenceDepths
{
    /// <summary>The length of each service's longest chain of preferences. Services whose chain reaches a cycle are left out.</summary>
    public static FrozenDictionary<ServiceName, int> Of(ImmutableArray<ServiceDefinition> services)
    {
        ILookup<ServiceName, ServiceName> followers = services
            .SelectMany(service => service.Preferences, (service, preference) => (service.Name, preference.Target))
            .ToLookup(pair => pair.Target, pair => pair.Name);
        Dictionary<ServiceName, int> unordered = services.ToDictionary(service => service.Name, service => service.Preferences.Length);
        Dictionary<ServiceName, int> depths = unordered.Where(pair => pair.Value == 0).ToDictionary();
        Queue<ServiceName> next = new(depths.Keys);
        while (next.TryDequeue(out ServiceName target))
        {
            foreach (ServiceName follower in followers[target])
            {
                if (--unordered[follower] == 0)
                {
                    depths[follower] = depths[target] + 1;
                    next.Enqueue(follower);
                }
            }
        }

        return depths.ToFrozenDictionary();
    }
}
