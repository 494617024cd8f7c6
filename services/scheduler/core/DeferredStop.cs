using System.Collections.Immutable;
using System.Globalization;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core.Placement;
using Quorate.Scheduler.Core.Placement.Planners;

namespace Quorate.Scheduler.Core;

/// <summary>A planned stop that waits for the service's hard dependents.</summary>
/// <remarks>
/// The stop is pending but not sent. <see cref="StopOrderPlanner"/> stops the dependents and then releases it. Its deadline releases it in
/// any case.
/// </remarks>
internal static class DeferredStop
{
    /// <summary>Defers the stop. False if the service has no hard dependents, or its owner is not online.</summary>
    public static bool TryBegin(Draft draft, NodeName owner, Incarnation incarnation)
    {
        TimeSpan timeout = draft.Plan?.DependentsTimeout
            ?? new HardDependencies(draft.Situation.Configuration).TimeToStopDependents(draft.Next.Name);
        if (timeout == TimeSpan.Zero || draft.Situation.Membership.OnlineIncarnation(owner) != incarnation)
        {
            return false;
        }

        draft.AnnounceStop(owner, incarnation);
        PendingOperation stop = draft.PendingOn(NodeAction.Stop, owner, incarnation, attempt: 0, draft.Situation.Now + timeout);
        draft.Next = draft.Next with { Epoch = draft.Next.NextEpoch, Pending = stop with { AwaitedDependents = "its dependents" } };
        draft.SeekPlacement();
        return true;
    }

    /// <summary>Applies <see cref="PlacementAction.AwaitDependents"/> or <see cref="PlacementAction.ContinueStop"/>.</summary>
    public static Decision Apply(Draft draft, ServicePlan plan)
    {
        if (draft.Next.Pending is not { AwaitedDependents: { } before } stop)
        {
            return draft.Done("the plan is outdated: no stop is waiting for dependents");
        }

        if (plan.Action == PlacementAction.ContinueStop)
        {
            return Send(draft, stop, plan.UnstoppedDependents);
        }

        string awaited = string.Join(", ", plan.AwaitedDependents);
        if (awaited != before || (plan.Newcomers is { } newcomers && !newcomers.SequenceEqual(draft.Next.Newcomers)))
        {
            draft.Next = draft.Next with
            {
                Pending = stop with { AwaitedDependents = awaited },
                Newcomers = plan.Newcomers ?? draft.Next.Newcomers,
            };
        }

        return draft.Done(plan.Reason);
    }

    /// <summary>Sends the stop because the time for the dependents is up.</summary>
    public static Decision Expire(Draft draft, PendingOperation stop) => Send(draft, stop,
    [
        string.Create(CultureInfo.InvariantCulture,
            $"{stop.AwaitedDependents} did not stop within {(draft.Situation.Now - draft.Next.Since).TotalSeconds:0} s"),
    ]);

    /// <summary>The service's reason, and what it waits for in an ordered stop.</summary>
    public static string Reason(ServiceRecord record) => record switch
    {
        { Pending.AwaitedDependents: { } awaited } => $"{record.Reason}; waiting for {awaited} to stop first",
        { State: ServiceState.Stopped, StoppedFor: { } stop, AwaitsOperator: false, AwaitsTransition: false } =>
            $"{record.Reason}; it starts again when {stop.Dependency} runs",
        _ => record.Reason,
    };

    /// <summary>The services whose deferred stop may continue because an operation of this dependent has ended or is stuck.</summary>
    public static ImmutableArray<ServiceName> Concerned(ServiceSituation before, ServiceRecord after) =>
        before.Service.Pending is { } ended
            && before is { Definition: not (null or { Dependencies: [], Hosts: [] }), HasNoDeferredStops: false }
            && (after.Pending is null or { AwaitsFencing: true } || after.Pending.Refusals > ended.Refusals)
            ? new HardDependencies(before.Configuration).Dependencies(after.Name)
            : [];

    private static Decision Send(Draft draft, PendingOperation stop, ImmutableArray<string> problems)
    {
        if (draft.Next.Journey is { } journey)
        {
            draft.Next = draft.Next with { Journey = journey with { Reasons = journey.Reasons.AddRange(problems) } };
        }

        string reason = string.Join("; ", problems.Prepend(draft.Next.Reason));
        draft.Become(draft.Next.State, reason);
        draft.Order(NodeAction.Stop, stop.Node, stop.Incarnation, reason);
        return draft.Done(reason);
    }
}
