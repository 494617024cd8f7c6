using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Model.Holdings;

/// <summary>Finds what a clone shares with a service or with another clone. Its first instance stands for the clone.</summary>
internal static class CloneHoldings
{
    /// <summary>The overlaps of each service, except those by which a follower uses its clone.</summary>
    public static ILookup<ServiceName, SharedHolding> Shared(ClusterConfiguration configuration)
    {
        Dictionary<ServiceName, ServiceDefinition> compared = configuration.Services
            .Where(service => service.InClone is not { } member
                || configuration.InstancesOf(member.Name).FirstOrDefault()?.Name == service.Name)
            .ToDictionary(service => service.Name);
        List<(ServiceName, Holding)> all = compared.Values.All(service => service.InClone is null) ? []
            : [.. compared.Keys.Order().SelectMany(name => configuration.Holdings.Of(name).Select(holding => (name, holding)))];
        return (
            from pair in HoldingIndex.FindShared(all)
            let own = compared[pair.Service]
            let other = compared[pair.Shared.Service]
            where own.InClone is not null || other.InClone is not null
            where !IsProvided(configuration, own, pair.Shared.Own, other, pair.Shared.Other)
                && !IsProvided(configuration, other, pair.Shared.Other, own, pair.Shared.Own)
            select pair).ToLookup(pair => pair.Service, pair => pair.Shared);
    }

    /// <summary>A follower may use the device that a promotion makes writable, and what lies within a holding of the clone.</summary>
    private static bool IsProvided(
        ClusterConfiguration configuration, ServiceDefinition clone, Holding provided, ServiceDefinition user, Holding used) =>
        clone.InClone is { } member
        && (used.Key.Length > provided.Key.Length || (provided.Kind == HoldingKind.Device && IsPromoted(clone, provided)))
        && Follows(configuration, user, member.Name);

    private static bool IsPromoted(ServiceDefinition clone, Holding held) =>
        ResourceOrder.Start(clone.Tree).Any(node => node.Label == held.Resource && node.InClone is { IsPromotable: true });

    /// <summary>True if a chain of followers and colocations keeps a service on a node of the clone.</summary>
    private static bool Follows(ClusterConfiguration configuration, ServiceDefinition service, string clone)
    {
        HashSet<ServiceName> seen = [service.Name];
        Queue<ServiceDefinition> next = new([service]);
        while (next.TryDequeue(out ServiceDefinition? at))
        {
            if (at.InClone?.Name == clone)
            {
                return true;
            }

            IEnumerable<ServiceName> beside = at.Hosts.SelectMany(requirement => requirement.Hosts).Concat(
                at.Dependencies.Where(dependency => dependency.Colocate == Colocation.Always).Select(dependency => dependency.Target));
            foreach (ServiceDefinition other in beside.Where(seen.Add).Select(configuration.FindService).OfType<ServiceDefinition>())
            {
                next.Enqueue(other);
            }
        }

        return false;
    }
}
