using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Health;
using Quorate.Scheduler.Core.Placement.Forecasts;
using static Quorate.Scheduler.Core.Workflows.ReasonText;

namespace Quorate.Scheduler.Core.Workflows;

/// <summary>From <c>Started</c> to <c>Recoverable</c> after a failure. The recovery policy chooses what follows the stop.</summary>
internal static class RecoveryWorkflow
{
    public static Decision OnStatusFailed(Draft draft, ServiceStatusFailed report)
    {
        NodeLossWorkflow.Settle(draft);
        ServiceRecord service = draft.Next;
        bool isOurs = service is { State: ServiceState.Started, IsFrozen: false, Pending: null }
            && service.Epoch == report.Epoch && service.Owner == report.Node && service.OwnerIncarnation == report.Incarnation;
        if (!isOurs)
        {
            return draft.Done($"the status failure does not apply to the current state (epoch {report.Epoch} on {report.Node}); ignored");
        }

        // Each check reports the failure again, so it counts as soon as maintenance ends.
        if (draft.Situation.Membership.IsMaintenance)
        {
            return draft.Done($"{report.Resource} failed on {report.Node}{Because(report.Detail)}; in maintenance nothing is recovered");
        }

        // A failure during a shutdown must not trigger the recovery policy. The service leaves the node anyway.
        if (draft.Situation.Membership.IsHandingOver(report.Node))
        {
            return draft.Done($"{report.Resource} failed on {report.Node}{Because(report.Detail)}; "
                + "the node is shutting down, so the service moves or stops with it");
        }

        string failure = $"{report.Resource} failed on {report.Node}{Because(report.Detail)}";
        if (FailingCheckWorkflow.OnStatusFailed(draft, report, failure) is { } decision)
        {
            return decision;
        }

        bool isAtLimit = DefaultRestartLimit.IsReached(draft.Situation);
        bool prefersAnotherNode = report.NeedsAnotherNode
            ? RelocationPreview.OtherNode(draft.Situation) is not null
            : isAtLimit && DefaultRestartLimit.HasRefuge(draft.Situation);
        Recover(draft, failure, prefersAnotherNode, isAtLimit);
        return draft.Done(draft.Next.Reason);
    }

    public static void Recover(Draft draft, string failure, bool prefersAnotherNode = false, bool isAtDefaultLimit = false)
    {
        NodeName owner = draft.Next.Owner ?? throw new InvariantViolation($"{draft.Next.Name}: recovery without an owner");
        ImmutableArray<string> reasons = [failure];
        FailWaitingMigration(draft, failure);
        ServiceDefinition? definition = draft.Situation.Definition;
        (Journey journey, ImmutableArray<DateTimeOffset> times, string reason) = definition?.Recovery switch
        {
            null => (new Journey(Intent.Disable), [], "it is no longer configured"),
            RecoveryPolicy.Disable => (new Journey(Intent.Disable), [], "its recovery policy is disable"),
            RecoveryPolicy.Relocate => (Elsewhere(owner), [], "its recovery policy is relocate"),
            RecoveryPolicy.RestartFromFailed when !isAtDefaultLimit =>
                (Elsewhere(owner), [], "the node could not repair it by restarting resources"),
            _ => RestartOrElse(draft, definition, owner),
        };
        if (prefersAnotherNode && journey.Target == owner)
        {
            // With restart-disable, the move counts as a restart, so that a service that fails everywhere is still disabled.
            times = definition is { Recovery: RecoveryPolicy.RestartDisable, MaxRestarts: > 0 } ? times : [];

            // Otherwise it could alternate between the two nodes that it prefers, and never reach one on which it works.
            NodeName[] failed = [.. (draft.Next.FailedOn ?? []).Select(known => known.Node)];
            journey = Elsewhere(owner) with { Target = failed is [] ? null : RelocationPreview.OtherNode(draft.Situation, [.. failed]) };
            reason = isAtDefaultLimit ? $"it keeps failing on {owner}; attempting to relocate" : "attempting to relocate";
        }

        draft.Next = draft.Next with { RestartTimes = times, Journey = journey with { Reasons = reasons } };
        draft.Next = draft.Next with { DisabledFor = definition is not null && journey.Intent == Intent.Disable ? failure : null };
        CheckHistory.NoteFailure(draft, failure);
        Flapping.CountFailure(draft);
        draft.Next = draft.Next.IsFlapping || prefersAnotherNode || isAtDefaultLimit ? draft.Next : draft.Next with { FailedOn = null };
        if (journey.HasTried(owner))
        {
            NodeFailures.Note(draft, prefersAnotherNode);
        }

        draft.BeginStop(ServiceState.Recoverable, $"{failure}; {reason}");
    }

    /// <summary>A requested migration that waits for the planner fails when a recovery begins.</summary>
    public static void FailWaitingMigration(Draft draft, string failure)
    {
        if (draft.Next.Journey is { RequestIds.IsEmpty: false })
        {
            draft.EndJourney(ResultCode.Fail, $"{failure}; the service is being recovered");
        }
    }

    private static Journey Elsewhere(NodeName owner) => new(Intent.Recover) { Tried = [owner] };

    private static (Journey Journey, ImmutableArray<DateTimeOffset> Times, string Reason) RestartOrElse(
        Draft draft, ServiceDefinition definition, NodeName owner)
    {
        DateTimeOffset now = draft.Situation.Now;
        ImmutableArray<DateTimeOffset> counted =
            [.. draft.Next.RestartTimes.Where(time =>
                definition.RestartExpireTime == TimeSpan.Zero || now - time < definition.RestartExpireTime)];
        if (definition.MaxRestarts == 0)
        {
            return (new Journey(Intent.Recover) { Target = owner }, DefaultRestartLimit.WithRestart(draft.Situation),
                $"restarting it on {owner}");
        }

        if (counted.Length < definition.MaxRestarts)
        {
            return (new Journey(Intent.Recover) { Target = owner }, counted.Add(now),
                $"restarting it on {owner}, {counted.Length + 1} of {definition.MaxRestarts} restarts");
        }

        return definition.Recovery == RecoveryPolicy.RestartDisable
            ? (new Journey(Intent.Disable), [], $"restart threshold exceeded ({definition.MaxRestarts}); disabling")
            : (Elsewhere(owner), [], $"restart threshold exceeded ({definition.MaxRestarts}); attempting to relocate");
    }
}
