using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Planners;

/// <summary>The order in which services that depend on each other leave a drained node.</summary>
/// <remarks>A dependent leaves first, unless the move of a hard dependency would then interrupt it a second time.</remarks>
internal static class DrainOrder
{
    /// <summary>Why a service stays on its drained owner for now; null if it is its turn to leave.</summary>
    public static string? ReasonToWait(PlacementState state, ServiceRecord record, NodeName owner)
    {
        if ((LeavesWith(state, record) ?? Followed(state, record, owner)) is { } dependency)
        {
            return $"it moves with {dependency}, which it needs";
        }

        ClusterConfiguration configuration = state.Configuration;
        ServiceRecord? first = configuration.TiedTo(record.Name).Select(state.Find).OfType<ServiceRecord>().FirstOrDefault(other =>
            other.Owner == owner && state.IsManaged(other) && other.FailedMigration is not { Rounds: > 0 }
            && configuration.FindService(other.Name)?.Needs.Contains(record.Name) == true
            && !Needs(configuration, record.Name, other.Name) && LeavesWith(state, other) is null
            && !Follows(configuration, other.Name, record.Name));
        return first is null ? null : $"{first.Name}, which needs this one, leaves first";
    }

    /// <summary>A hard dependency that is about to be stopped because its own node is drained.</summary>
    private static ServiceName? LeavesWith(PlacementState state, ServiceRecord record)
    {
        ClusterConfiguration configuration = state.Configuration;
        return new HardDependencies(configuration) { RunsOnHost = static (_, _) => false }
            .Dependencies(record.Name, name => state.Find(name) is { } other && state.IsManaged(other))
            .Select(state.Find).FirstOrDefault(other => other is { State: ServiceState.Started, Owner: { } node } && state.IsManaged(other)
                && state.Membership.IsDrained(node) && state.Membership.IsOnline(node)
                && configuration.FindService(other.Name) is { } definition && !Lifecycle.IsMigratory(definition)
                && !Needs(configuration, other.Name, record.Name))?.Name;
    }

    /// <summary>The one service that this one follows, while that is still on the drained node.</summary>
    private static ServiceName? Followed(PlacementState state, ServiceRecord record, NodeName owner) =>
        state.Configuration.FindService(record.Name)?.Hosts.Select(requirement => state.Find(requirement.Target))
            .FirstOrDefault(host => host?.Owner == owner && state.IsManaged(host))?.Name;

    /// <summary>A follower waits for its hosts, so none of them may wait for it.</summary>
    private static bool Follows(ClusterConfiguration configuration, ServiceName service, ServiceName other) =>
        ServiceGraph.AllHosts(configuration, service).Contains(other);

    /// <summary>Of two services that need each other, neither waits.</summary>
    private static bool Needs(ClusterConfiguration configuration, ServiceName service, ServiceName other) =>
        ServiceGraph.AllNeeds(configuration, service).Contains(other);
}
