using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>Finds the records that the planner needs to place given services. Of all others it needs only a count per node.</summary>
public sealed class PlacementScope(ClusterConfiguration configuration)
{
    private readonly ImmutableArray<ServiceName> _exclusive =
        [.. configuration.Services.Where(service => service.Exclusive > 0).Select(service => service.Name)];

    private readonly ImmutableArray<ServiceName> _usingCapacity =
        [.. configuration.Services.Where(service => service.Uses is not null).Select(service => service.Name)];

    /// <summary>True if other services can rule a node out by their mere presence. Otherwise load only breaks ties.</summary>
    public bool HasExclusiveServices => !_exclusive.IsEmpty;

    /// <summary>Always loaded, because the count of the other services must not include them.</summary>
    private ImmutableArray<ServiceName> CloneMembers { get; } =
        [.. configuration.Services.Where(service => service.InClone is not null).Select(service => service.Name)];

    private ImmutableSortedSet<ServiceName> All => field ??= [.. configuration.Services.Select(service => service.Name)];

    /// <summary>The given services, all exclusive services, and every service that their constraints and preferences reach.</summary>
    /// <remarks>If one of these uses capacity, all that do are added. Any service can compete with an exclusive one.</remarks>
    public ImmutableSortedSet<ServiceName> Around(IEnumerable<ServiceName> services) => HasExclusiveServices ? All.Union(services)
        : Tied(services) is var tied && tied.Overlaps(_usingCapacity) ? Tied(tied.Union(_usingCapacity)) : tied;

    internal ImmutableSortedSet<ServiceName> Tied(IEnumerable<ServiceName> services) =>
        [.. ServiceGraph.Closure(services.Concat(_exclusive).Concat(CloneMembers), NeighborsOf)];

    private IEnumerable<ServiceName> NeighborsOf(ServiceName name) => ServiceGraph.Neighbors(configuration, name).Concat(
        configuration.FindService(name) is { } service
            ? service.Preferences.Select(preference => preference.Target).Concat(service.Hosts.SelectMany(host => host.Hosts)) : []);
}
