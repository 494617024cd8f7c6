using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Clones;

namespace Quorate.Scheduler.Core;

/// <summary>Connects the operations of a clone's members, which are separate services.</summary>
internal static class CloneTransitions
{
    /// <summary>The change that an operation belongs to; null for a service that is no member of a clone.</summary>
    public static CloneTransition? Of(ServiceRecord record, PendingOperation order) => (record.Name.Type, record.Journey) switch
    {
        (CloneMember.CloneType, var journey) => new() { Restarts = IsRestart(journey) },
        (not CloneMember.RoleType, _) => null,
        (_, not { StartsFailed: 0 }) => new(),
        (_, { } journey) when order.Action == NodeAction.Stop => new() { Promoted = journey.Target },
        (_, { } journey) => new() { Demoted = journey.Origin ?? (IsRestart(journey) && journey.Target == order.Node ? order.Node : null) },
    };

    public static bool IsRestart(Journey? journey) => journey is { Intent: Intent.Restart or Intent.Recover, StartsFailed: 0 };

    /// <summary>The members that may have waited for this change of state.</summary>
    public static IEnumerable<ServiceName> Concerned(ServiceSituation before, ServiceRecord after) =>
        before.Definition?.InClone is { } member && after.Pending is null
        && (after.State != before.Service.State || (after.Journey is null && before.Service.Journey is not null))
            ? before.Configuration.InstancesOf(member.Name).Select(instance => instance.Name).Append(CloneMember.RoleOf(member.Name))
                .Where(name => name != after.Name && before.Configuration.FindService(name) is not null)
            : [];
}
