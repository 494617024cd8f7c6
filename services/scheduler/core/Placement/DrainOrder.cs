using Quorate.Contracts;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>The order in which services that depend on each other leave a drained node.</summary>
/// <remarks>A dependent leaves first, unless the move of a hard dependency would then interrupt it a second time.</remarks>
internal static class DrainOrder
{
    /// <summary>Why a service stays on its drained owner for now; null if it is its turn to leave.</summary>
    public static string? ReasonToWait(Board board, ServiceRecord record, NodeName owner)
    {
        if ((LeavesWith(board, record) ?? Followed(board, record, owner)) is { } dependency)
        {
            return $"it moves with {dependency}, which it needs";
        }

        ClusterConfiguration configuration = board.Situation.Configuration;
        ServiceRecord? first = configuration.TiedTo(record.Name).Select(board.Find).OfType<ServiceRecord>().FirstOrDefault(other =>
            other.Owner == owner && IsManaged(board, other) && other.FailedMigration is not { Rounds: > 0 }
            && configuration.FindService(other.Name)?.Needs.Contains(record.Name) == true
            && !Needs(configuration, record.Name, other.Name) && LeavesWith(board, other) is null
            && !Follows(configuration, other.Name, record.Name));
        return first is null ? null : $"{first.Name}, which needs this one, leaves first";
    }

    /// <summary>A hard dependency that is about to be stopped because its own node is drained.</summary>
    private static ServiceName? LeavesWith(Board board, ServiceRecord record)
    {
        ClusterConfiguration configuration = board.Situation.Configuration;
        return new HardDependencies(configuration) { RunsOnHost = static (_, _) => false }
            .Dependencies(record.Name, name => board.Find(name) is { } other && IsManaged(board, other))
            .Select(board.Find).FirstOrDefault(other => other is { State: ServiceState.Started, Owner: { } node } && IsManaged(board, other)
                && board.Situation.Membership.IsDrained(node) && board.Situation.Membership.IsOnline(node)
                && configuration.FindService(other.Name) is { } definition && !Lifecycle.IsMigratory(definition)
                && !Needs(configuration, other.Name, record.Name))?.Name;
    }

    /// <summary>The one service that this one follows, while that is still on the drained node.</summary>
    private static ServiceName? Followed(Board board, ServiceRecord record, NodeName owner) =>
        board.Situation.Configuration.FindService(record.Name)?.Hosts.Select(requirement => board.Find(requirement.Target))
            .FirstOrDefault(host => host?.Owner == owner && IsManaged(board, host))?.Name;

    /// <summary>A follower waits for its hosts, so none of them may wait for it.</summary>
    private static bool Follows(ClusterConfiguration configuration, ServiceName service, ServiceName other) => HardDependencies
        .Reach(service, name => configuration.FindService(name)?.Hosts.Select(host => host.Target) ?? [], passes: null).Contains(other);

    private static bool IsManaged(Board board, ServiceRecord record) => !record.IsFrozen && !board.IsParked(record.Name);

    /// <summary>Of two services that need each other, neither waits.</summary>
    private static bool Needs(ClusterConfiguration configuration, ServiceName service, ServiceName other) =>
        HardDependencies.Reach(service, name => configuration.FindService(name)?.Needs ?? [], passes: null).Contains(other);
}
