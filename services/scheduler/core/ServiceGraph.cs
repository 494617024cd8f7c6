using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.Constraints;

namespace Quorate.Scheduler.Core;

/// <summary>Follows the relations between services transitively. Cycles are permitted.</summary>
internal static class ServiceGraph
{
    /// <summary>The given services and all that <paramref name="neighbors"/> leads to, each once, in breadth-first order.</summary>
    public static List<ServiceName> Closure(IEnumerable<ServiceName> starts, Func<ServiceName, IEnumerable<ServiceName>> neighbors)
    {
        HashSet<ServiceName> seen = [];
        List<ServiceName> found = [.. starts.Where(seen.Add)];
        for (int index = 0; index < found.Count; index++)
        {
            found.AddRange(neighbors(found[index]).Where(seen.Add));
        }

        return found;
    }

    /// <summary>All other services that <paramref name="neighbors"/> leads to, in name order.</summary>
    /// <param name="passes">If it rejects a service, that service is included, but its neighbors are not followed.</param>
    public static ImmutableArray<ServiceName> Reach(
        ServiceName start, Func<ServiceName, IEnumerable<ServiceName>> neighbors, Func<ServiceName, bool>? passes = null) =>
        [.. Closure([start], name => name == start || passes?.Invoke(name) != false ? neighbors(name) : []).Skip(1).Order()];

    /// <summary>The direct and indirect dependencies that must run before a service starts.</summary>
    public static ImmutableArray<ServiceName> AllNeeds(ClusterConfiguration configuration, ServiceName service) =>
        Reach(service, name => configuration.FindService(name)?.Needs ?? []);

    /// <summary>The services that one follows, directly or indirectly.</summary>
    public static ImmutableArray<ServiceName> AllHosts(ClusterConfiguration configuration, ServiceName service) =>
        Reach(service, name => configuration.FindService(name)?.Hosts.Select(host => host.Target) ?? []);

    /// <summary>The services that share a constraint or a resource with one, or follow it.</summary>
    public static IEnumerable<ServiceName> Neighbors(ClusterConfiguration configuration, ServiceName service) =>
        Constraint.Of(configuration, service).Select(constraint => constraint.Other).Concat(configuration.Holdings.RivalsOf(service))
            .Concat(configuration.FollowersOf(service).Select(follower => follower.Name));
}
