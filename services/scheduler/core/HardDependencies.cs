using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core;

/// <summary>The graph of hard dependencies between services.</summary>
/// <remarks>A service that an edit removes or replaces keeps the dependencies that it was started with until it has stopped.</remarks>
internal sealed class HardDependencies(ClusterConfiguration configuration, ImmutableDictionary<ServiceName, ServiceChange>? changes = null)
{
    private readonly Dictionary<ServiceName, TimeSpan> _timesToStop = [];
    private readonly Dictionary<ServiceName, ServiceName[]> _directDependents = [];
    private ILookup<ServiceName, ServiceName>? _formerDependents;

    /// <summary>Tells whether a service runs on the node of one of its hosts. Only then does it depend on that host.</summary>
    public Func<ServiceName, ServiceName, bool> RunsOnHost { get; init; } = static (_, _) => true;

    private ILookup<ServiceName, ServiceName> FormerDependents => _formerDependents ??= (changes ?? []).Keys.Where(IsOutgoing)
        .SelectMany(service => DirectDependencies(service).Select(dependency => (Dependency: dependency, Dependent: service)))
        .Concat((changes ?? []).Keys.Where(IsOutgoing).SelectMany(FormerFollowers, (host, other) => (Dependency: host, Dependent: other)))
        .ToLookup(edge => edge.Dependency, edge => edge.Dependent);

    /// <summary>All services that depend on one, directly or through services that <paramref name="passes"/> accepts.</summary>
    public ImmutableArray<ServiceName> Dependents(ServiceName service, Func<ServiceName, bool>? passes = null) =>
        ServiceGraph.Reach(service, DirectDependents, passes);

    /// <summary>All services that one depends on, directly or through services that <paramref name="passes"/> accepts.</summary>
    public ImmutableArray<ServiceName> Dependencies(ServiceName service, Func<ServiceName, bool>? passes = null) =>
        ServiceGraph.Reach(service, DirectDependencies, passes);

    /// <summary>The stop timeouts along the longest chain of dependents; zero for a service without dependents.</summary>
    public TimeSpan TimeToStopDependents(ServiceName service)
    {
        // Depth first, without recursion. A service that is still on the stack counts as zero, which ends a cycle.
        Stack<(ServiceName Name, bool IsExpanded)> next = new([(service, false)]);
        while (next.TryPop(out (ServiceName Name, bool IsExpanded) at))
        {
            if (at.IsExpanded)
            {
                TimeSpan time = DirectDependents(at.Name).Select(name => StopTimeout(name) + _timesToStop[name]).DefaultIfEmpty().Max();
                _timesToStop[at.Name] = time < OperationTimeouts.ActionMax ? time : OperationTimeouts.ActionMax;
            }
            else if (_timesToStop.TryAdd(at.Name, TimeSpan.Zero))
            {
                next.Push((at.Name, true));
                Array.ForEach(DirectDependents(at.Name), name => next.Push((name, false)));
            }
        }

        return _timesToStop[service];
    }

    private TimeSpan StopTimeout(ServiceName service) =>
        (configuration.FindService(service) is { } definition ? OperationTimeouts.Of(definition.Tree) : OperationTimeouts.Default).Stop;

    private bool IsOutgoing(ServiceName service) =>
        changes?.GetValueOrDefault(service) is { Kind: ServiceChangeKind.Stop or ServiceChangeKind.Replace };

    /// <summary>An instance that an edit removes is no longer a host of anything, but its followers must still stop first.</summary>
    private IEnumerable<ServiceName> FormerFollowers(ServiceName host) =>
        from follower in changes?[host].Before?.FollowersOf(host) ?? []
        where follower.Hosts.Any(requirement => requirement.StopsFirst && requirement.Hosts.Contains(host))
            && RunsOnHost(follower.Name, host)
        select follower.Name;

    private IEnumerable<ServiceName> DirectDependencies(ServiceName service) =>
        (IsOutgoing(service) ? changes?[service].Before : configuration)?.FindService(service) is not { } definition
            ? []
            : definition.Dependencies.Where(dependency => dependency.Require == Requirement.Always).Select(dependency => dependency.Target)
                .Concat(definition.Hosts.Where(requirement => requirement.StopsFirst).SelectMany(requirement => requirement.Hosts)
                    .Where(host => RunsOnHost(service, host)));

    private ServiceName[] DirectDependents(ServiceName service) => _directDependents.TryGetValue(service, out ServiceName[]? known)
        ? known
        : _directDependents[service] =
            [.. configuration.TiedTo(service).Where(other => DirectDependencies(other).Contains(service)).Union(FormerDependents[service])];
}
