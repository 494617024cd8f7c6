using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core;

/// <summary>The graph of hard dependencies between services.</summary>
/// <remarks>A service that an edit removes or replaces keeps the dependencies that it was started with until it has stopped.</remarks>
internal sealed class HardDependencies(ClusterConfiguration configuration, ImmutableDictionary<ServiceName, ServiceChange>? changes = null)
{
    private ILookup<ServiceName, ServiceName>? _formerDependents;

    private ILookup<ServiceName, ServiceName> FormerDependents => _formerDependents ??= (changes ?? []).Keys.Where(IsOutgoing)
        .SelectMany(service => DirectDependencies(service).Select(dependency => (Dependency: dependency, Dependent: service)))
        .ToLookup(edge => edge.Dependency, edge => edge.Dependent);

    /// <summary>All services that depend on one, directly or through services that <paramref name="passes"/> accepts.</summary>
    public ImmutableArray<ServiceName> Dependents(ServiceName service, Func<ServiceName, bool>? passes = null) =>
        Reach(service, DirectDependents, passes);

    /// <summary>All services that one depends on, directly or through services that <paramref name="passes"/> accepts.</summary>
    public ImmutableArray<ServiceName> Dependencies(ServiceName service, Func<ServiceName, bool>? passes = null) =>
        Reach(service, DirectDependencies, passes);

    /// <summary>The stop timeouts along the longest chain of dependents; zero for a service without dependents.</summary>
    public TimeSpan TimeToStopDependents(ServiceName service)
    {
        TimeSpan time = TimeToStopDependents(service, []);
        return time < OperationTimeouts.ActionMax ? time : OperationTimeouts.ActionMax;
    }

    private TimeSpan TimeToStopDependents(ServiceName service, Dictionary<ServiceName, TimeSpan> known)
    {
        if (known.TryAdd(service, TimeSpan.Zero))
        {
            known[service] = DirectDependents(service).Select(name => StopTimeout(name) + TimeToStopDependents(name, known))
                .DefaultIfEmpty().Max();
        }

        return known[service];
    }

    private TimeSpan StopTimeout(ServiceName service) =>
        (configuration.FindService(service) is { } definition ? OperationTimeouts.Of(definition.Tree) : OperationTimeouts.Default).Stop;

    private bool IsOutgoing(ServiceName service) =>
        changes?.GetValueOrDefault(service) is { Kind: ServiceChangeKind.Stop or ServiceChangeKind.Replace };

    private IEnumerable<ServiceName> DirectDependencies(ServiceName service) =>
        ((IsOutgoing(service) ? changes?[service].Before : configuration)?.FindService(service)?.Dependencies ?? [])
            .Where(dependency => dependency.Require == Requirement.Always).Select(dependency => dependency.Target);

    private IEnumerable<ServiceName> DirectDependents(ServiceName service) =>
        configuration.TiedTo(service).Where(other => DirectDependencies(other).Contains(service)).Union(FormerDependents[service]);

    private static ImmutableArray<ServiceName> Reach(
        ServiceName start, Func<ServiceName, IEnumerable<ServiceName>> neighbors, Func<ServiceName, bool>? passes)
    {
        HashSet<ServiceName> found = [];
        Queue<ServiceName> next = new(neighbors(start));
        while (next.TryDequeue(out ServiceName name))
        {
            if (name != start && found.Add(name) && passes?.Invoke(name) != false)
            {
                neighbors(name).ToList().ForEach(next.Enqueue);
            }
        }

        return [.. found.Order()];
    }
}
