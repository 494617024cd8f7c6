using Quorate.Contracts;

namespace Quorate.Scheduler.Core;

/// <summary>Finds the services that the planner must look at after a decision about one.</summary>
internal static class ConcernedServices
{
    /// <summary>The planner leaves a stopping service alone, so it must look again in case a dependency started meanwhile.</summary>
    /// <remarks>Where services compete, such a stop ends with a sweep instead.</remarks>
    public static bool MayHaveMissedDependency(ServiceSituation situation, ServiceRecord next) =>
        situation.Service is { State: ServiceState.Stopping, StoppedFor: null, Journey: { Intent: Intent.Stop, RequestIds: [] } }
        && next.State == ServiceState.Stopped && !situation.Configuration.HasCompetition && situation.Definition?.Needs.Any() == true;

    /// <summary>Who may start, or must stop, because this service came to rest in another state.</summary>
    public static IEnumerable<ServiceName> Dependents(ServiceSituation situation, ServiceRecord next)
    {
        bool rests = next.State is ServiceState.Started or ServiceState.Stopped or ServiceState.Disabled or ServiceState.Failed;
        if (!rests || next.State == situation.Service.State)
        {
            return [];
        }

        // A follower that has stopped may find another host at once.
        if (situation is { Definition.Hosts.IsEmpty: false, Service.State: ServiceState.Stopping } && next.State == ServiceState.Stopped)
        {
            return situation.Configuration.TiedTo(next.Name).Add(next.Name).Union(situation.Definition.Needs);
        }

        // What it needs may wait to leave a drained node after it.
        bool isDraining = situation.Membership.Nodes.Any(node => node.IsDrained);
        if (!isDraining || situation.Definition is not { } definition)
        {
            return situation.Configuration.TiedTo(next.Name);
        }

        // If only its colocated dependents kept it from moving, it can start elsewhere now that they have stopped.
        bool mayMove = next.State == ServiceState.Stopped && situation.Service.State == ServiceState.Stopping
            && !new HardDependencies(situation.Configuration).Dependents(next.Name).IsEmpty;
        return situation.Configuration.TiedTo(next.Name).Concat(definition.Needs).Concat(mayMove ? [next.Name] : []).Distinct();
    }
}
