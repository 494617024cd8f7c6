using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Clones;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>
/// Makes the members of a promotable clone take turns. No instance starts or stops while the role changes, and no instance is elected while
/// one that may have the newest data is about to start. A switchover goes ahead of the starts and stops that wait.
/// </summary>
internal static class CloneOrder
{
    private static readonly TimeSpan ReportTimeMax = TimeSpan.FromSeconds(20);

    /// <summary>Why a member does not start yet; null if it may.</summary>
    public static string? ReasonToWait(Case @case) => @case.Definition.InClone switch
    {
        null => null,
        { IsRole: true } role => @case.Board.Situation.Configuration.InstancesOf(role.Name)
            .Select(instance => ReasonToAwait(@case, instance)).FirstOrDefault(reason => reason is not null),
        { Node: { } node } when MayReport(@case, node) && !ClonePlanner.IsDormant(@case) =>
            $"waiting for {node} to report that it can run clones",
        _ => RoleOf(@case.Board, @case.Record.Name) is { } role && IsChanging(@case.Board, role)
            ? $"waiting for {role.Name} to change" : null,
    };

    /// <summary>The role, if the stop of an instance has to wait for it. Replicas thus get all that the primary has written.</summary>
    public static IEnumerable<ServiceRecord> AwaitedBy(Board board, ServiceRecord instance) =>
        RoleOf(board, instance.Name) is { } role && (IsChanging(board, role) || IsAboutToStop(board, role))
        && !(instance.Owner is { } node && DefinitionOf(board, instance.Name) is { } definition
            && Promotion.IsFoundPromoted(board, definition, node))
            ? [role] : [];

    /// <summary>How long that may take; zero for any other service.</summary>
    public static TimeSpan TimeToAwaitRole(Board board, ServiceName instance, HardDependencies graph) =>
        RoleOf(board, instance) is { } role && (role.Owner is not null || role.Journey is not null)
        && DefinitionOf(board, role.Name) is { } definition && OperationTimeouts.Of(definition.Tree) is var timeouts
            ? new[] { graph.TimeToStopDependents(role.Name) + timeouts.Stop + timeouts.Start, OperationTimeouts.ActionMax }.Min()
            : TimeSpan.Zero;

    private static string? ReasonToAwait(Case @case, ServiceDefinition instance)
    {
        (Board board, Journey? journey) = (@case.Board, @case.Record.Journey);
        if (instance.InClone?.Node is not { } node || !@case.Membership.IsOnline(node) || board.IsParked(instance.Name)
            || board.Find(instance.Name) is not { IsFrozen: false } record)
        {
            return null;
        }

        bool isRequested = journey is { RequestIds.IsEmpty: false };
        return record.Owner is not null
            && record.Pending is { Action: NodeAction.Stop, AwaitedDependents: null, AwaitsFencing: false, Refusals: 0 }
                ? $"waiting for {instance.Name} to stop before an instance is promoted"
            : IsSwitchover(journey) || (isRequested && journey is { Target: not null, StartsFailed: 0 }) ? null
            : IsAboutToRun(board, instance, record, node) || (!isRequested && !record.IsSwitchedOff && MayReport(@case, node))
                ? $"waiting for {instance.Name} to start before an instance is promoted"
            : null;
    }

    private static bool IsSwitchover(Journey? journey) => journey is { Origin: not null, StartsFailed: 0 };

    private static bool IsChanging(Board board, ServiceRecord role) => !board.IsParked(role.Name) && role switch
    {
        { Owner: { } owner, Pending: { Action: NodeAction.Start or NodeAction.Stop, AwaitsFencing: false, Refusals: 0 } } =>
            board.Situation.Membership.OnlineIncarnation(owner) == role.OwnerIncarnation,
        _ => role.AwaitsPlacement && IsSwitchover(role.Journey) && board.Situation.Membership is { IsLocked: false, IsMaintenance: false },
    };

    private static bool IsAboutToStop(Board board, ServiceRecord role) =>
        role is { State: ServiceState.Started, IsFrozen: false, Owner: { } owner } && board.Situation.Membership.IsOnline(owner)
        && board.Find(CloneMember.InstanceOf(role.Name.Name, owner)) is { Pending.AwaitedDependents: not null };

    private static bool IsAboutToRun(Board board, ServiceDefinition instance, ServiceRecord record, NodeName node) =>
        board.Situation.Membership.CanStartOn(node)
            && record is { StartFailures: 0, IsFlapping: false, Pending: not { AwaitsFencing: true } }
        && (record.State == ServiceState.Starting || (record.Owner is null && board.PlannedNodeOf(record) is not null)
            || (!board.Situation.Membership.IsMaintenance && record.State == ServiceState.Started
                && Promotion.HasFailed(board, instance, node))
            || (record.Journey is { Intent: Intent.Restart or Intent.Recover, StartsFailed: 0 } && record.Pending is not null));

    /// <summary>A node reports that it can run clones after its join, or when the first is added. An older node never does.</summary>
    private static bool MayReport(Case @case, NodeName node) =>
        @case.Board.Situation is { Attributes: not null, Now: var now } && @case.Membership.CanStartOn(node)
        && @case.Board.Attribute(node, AttributeNames.Sequence) is null
        && (now - @case.Membership.Find(node)?.Since < ReportTimeMax
            || (SearchBeforeStart.HasNeverRun(@case.Record) && now - @case.Record.Since < ReportTimeMax));

    private static ServiceRecord? RoleOf(Board board, ServiceName instance) =>
        DefinitionOf(board, instance)?.InClone is { IsRole: false } member ? board.Find(CloneMember.RoleOf(member.Name)) : null;

    /// <summary>Also for a member that an edit has removed.</summary>
    private static ServiceDefinition? DefinitionOf(Board board, ServiceName name) =>
        board.Situation.Configuration.FindService(name) ?? board.Situation.Changes.GetValueOrDefault(name)?.Before?.FindService(name);
}
