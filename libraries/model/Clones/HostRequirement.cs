using System.Collections.Immutable;
using Quorate.Contracts;

namespace Quorate.Model.Clones;

/// <summary>A service runs only on a node where one of these hosts runs. It has no influence on where they run.</summary>
/// <param name="Target">The name in the configuration, such as <c>clone:proxy</c>.</param>
/// <param name="StopsFirst">True if the service stops before its host; false if it stops after it.</param>
public sealed record HostRequirement(ServiceName Target, bool StopsFirst)
{
    /// <summary>The instances of a clone, or the one service that is followed.</summary>
    public ImmutableArray<ServiceName> Hosts { get; init; } = [Target];

    /// <summary>The promoted role, whose node is ruled out; null unless the target is a clone's replicas.</summary>
    public ServiceName? Except { get; init; }
}
