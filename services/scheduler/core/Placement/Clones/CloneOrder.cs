using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Clones;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Clones;

/// <summary>
/// Makes the members of a promotable clone take turns. No instance starts or stops while the role changes, and no instance is elected while
/// one that may have the newest data is about to start. A switchover goes ahead of the starts and stops that wait.
/// </summary>
internal static class CloneOrder
{
    private static readonly TimeSpan ReportTimeMax = TimeSpan.FromSeconds(20);

    /// <summary>Why a member does not start yet; null if it may.</summary>
    public static string? ReasonToWait(ServiceContext context) => context.Definition.InClone switch
    {
        null => null,
        { IsRole: true } role => context.Configuration.InstancesOf(role.Name)
            .Select(instance => ReasonToAwait(context, instance)).FirstOrDefault(reason => reason is not null),
        { Node: { } node } when MayReport(context, node) && !ClonePlanner.IsDormant(context) =>
            $"waiting for {node} to report that it can run clones",
        _ => RoleOf(context.State, context.Record.Name) is { } role && IsChanging(context.State, role)
            ? $"waiting for {role.Name} to change" : null,
    };

    /// <summary>The role, if the stop of an instance has to wait for it. Replicas thus get all that the primary has written.</summary>
    public static IEnumerable<ServiceRecord> AwaitedBy(PlacementState state, ServiceRecord instance) =>
        RoleOf(state, instance.Name) is { } role && (IsChanging(state, role) || IsAboutToStop(state, role))
        && !(instance.Owner is { } node && DefinitionOf(state, instance.Name) is { } definition
            && Promotion.IsFoundPromoted(state, definition, node))
            ? [role] : [];

    /// <summary>How long that may take; zero for any other service.</summary>
    public static TimeSpan TimeToAwaitRole(PlacementState state, ServiceName instance, HardDependencies graph) =>
        RoleOf(state, instance) is { } role && (role.Owner is not null || role.Journey is not null)
        && DefinitionOf(state, role.Name) is { } definition && OperationTimeouts.Of(definition.Tree) is var timeouts
            ? new[] { graph.TimeToStopDependents(role.Name) + timeouts.Stop + timeouts.Start, OperationTimeouts.ActionMax }.Min()
            : TimeSpan.Zero;

    private static string? ReasonToAwait(ServiceContext context, ServiceDefinition instance)
    {
        (PlacementState state, Journey? journey) = (context.State, context.Record.Journey);
        if (instance.InClone?.Node is not { } node || !context.Membership.IsOnline(node) || state.Find(instance.Name) is not { } record
            || !state.IsManaged(record))
        {
            return null;
        }

        bool isRequested = journey is { RequestIds.IsEmpty: false };
        return record.Owner is not null
            && record.Pending is { Action: NodeAction.Stop, AwaitedDependents: null, AwaitsFencing: false, Refusals: 0 }
                ? $"waiting for {instance.Name} to stop before an instance is promoted"
            : IsSwitchover(journey) || (isRequested && journey is { Target: not null, StartsFailed: 0 }) ? null
            : IsAboutToRun(state, instance, record, node) || (!isRequested && !record.IsSwitchedOff && MayReport(context, node))
                ? $"waiting for {instance.Name} to start before an instance is promoted"
            : null;
    }

    private static bool IsSwitchover(Journey? journey) => journey is { Origin: not null, StartsFailed: 0 };

    private static bool IsChanging(PlacementState state, ServiceRecord role) => !state.IsParked(role.Name) && role switch
    {
        { Owner: { } owner, Pending: { Action: NodeAction.Start or NodeAction.Stop, AwaitsFencing: false, Refusals: 0 } } =>
            state.Membership.OnlineIncarnation(owner) == role.OwnerIncarnation,
        _ => role.AwaitsPlacement && IsSwitchover(role.Journey) && state.Membership is { IsLocked: false, IsMaintenance: false },
    };

    private static bool IsAboutToStop(PlacementState state, ServiceRecord role) =>
        role is { State: ServiceState.Started, IsFrozen: false, Owner: { } owner } && state.Membership.IsOnline(owner)
        && state.Find(CloneMember.InstanceOf(role.Name.Name, owner)) is { Pending.AwaitedDependents: not null };

    private static bool IsAboutToRun(PlacementState state, ServiceDefinition instance, ServiceRecord record, NodeName node) =>
        state.Membership.CanStartOn(node)
            && record is { StartFailures: 0, IsFlapping: false, Pending: not { AwaitsFencing: true } }
        && (record.State == ServiceState.Starting || (record.Owner is null && state.PlannedNodeOf(record) is not null)
            || (!state.Membership.IsMaintenance && record.State == ServiceState.Started
                && Promotion.HasFailed(state, instance, node))
            || (record.Journey is { Intent: Intent.Restart or Intent.Recover, StartsFailed: 0 } && record.Pending is not null));

    /// <summary>A node reports that it can run clones after its join, or when the first is added.</summary>
    private static bool MayReport(ServiceContext context, NodeName node) =>
        context.State.Situation is { Attributes: not null, Now: var now } && context.Membership.CanStartOn(node)
        && context.State.Attribute(node, AttributeNames.Sequence) is null
        && (now - context.Membership.Find(node)?.Since < ReportTimeMax
            || (SearchBeforeStart.HasNeverRun(context.Record) && now - context.Record.Since < ReportTimeMax));

    private static ServiceRecord? RoleOf(PlacementState state, ServiceName instance) =>
        DefinitionOf(state, instance)?.InClone is { IsRole: false } member ? state.Find(CloneMember.RoleOf(member.Name)) : null;

    /// <summary>Also for a member that an edit has removed.</summary>
    private static ServiceDefinition? DefinitionOf(PlacementState state, ServiceName name) =>
        state.Configuration.FindService(name) ?? state.Situation.Changes.GetValueOrDefault(name)?.Before?.FindService(name);
}
