using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core.Placement;
using static Quorate.Scheduler.Core.Workflows.ReasonText;

namespace Quorate.Scheduler.Core.Workflows;

/// <summary>
/// From <c>Started</c> to <c>Migrating</c>, in three operations. The target journals the service, so that its guard stops it on lease loss.
/// The source migrates it and verifies the stop. The target then starts it as the owner. The exits are <c>Starting</c> on the target,
/// <c>Started</c> on the source, and <c>Recoverable</c> if the result is unknown: both nodes then stop it (rules S8 and S9).
/// </summary>
internal static class MigrationWorkflow
{
    private const int InvalidConfiguration = 6;

    private const int StillHere = 150;

    /// <summary>After this many failed preparations in a row, a failback to that node is abandoned.</summary>
    private const int ReceiveAttemptsMax = 3;

    public static Decision OnMigrate(Draft draft, ServiceEvent.CommandReceived command)
    {
        ServiceRecord service = draft.Next;
        if (command.Node is not { } target)
        {
            return CommandRules.Refuse(draft, command, ResultCode.Invalid, "migrate requires a target node");
        }

        if ((RelocationWorkflow.RefusalOfMove(draft, disabled: ResultCode.Invalid, failed: ResultCode.Fail)
            ?? RelocationWorkflow.RefusalOfTarget(draft, target)) is var (code, reason))
        {
            return CommandRules.Refuse(draft, command, code, reason);
        }

        if (!Lifecycle.IsMigratory(draft.Situation.Definition!)) // checked by CommandRules
        {
            return CommandRules.Refuse(draft, command, ResultCode.Invalid,
                "live migration requires an agent that supports it and no child resources; relocate it instead");
        }

        if (service.State != ServiceState.Started)
        {
            return CommandRules.Refuse(draft, command, ResultCode.Invalid,
                $"the service is {Text(service.State)} and cannot be migrated; enable it on {target}");
        }

        if (target == service.Owner)
        {
            return CommandRules.Refuse(draft, command, ResultCode.AlreadyRunning, $"the service is already running on {target}");
        }

        // Only the planner knows the other services on the target.
        draft.Next = service with
        {
            Journey = new(Intent.Migrate) { Target = target, Origin = service.Owner, RequestIds = [command.RequestId] },
        };
        draft.SeekPlacement();
        return draft.Done($"an operator asked for it (migrate); checking whether {target} can take it");
    }

    public static Decision ApplyMigrate(Draft draft, ServicePlan plan)
    {
        if (ObjectionToMigration(draft, plan) is { } objection)
        {
            return draft.Done($"the plan is outdated: {objection}");
        }

        NodeName target = plan.Node ?? throw new InvariantViolation($"{plan.Service}: a migration without a node");
        Incarnation incarnation = draft.Situation.Membership.OnlineIncarnation(target)!.Value; // checked by ObjectionToMigration
        draft.Next = draft.Next with
        {
            Journey = draft.Next.Journey ?? new Journey(Intent.Migrate)
            {
                Target = target,
                Origin = draft.Next.Owner,
                MustLeave = plan.MustLeave,
                HasOtherTargets = !MigrationRetry.IsLastTarget(draft, plan),
            },
            Receiver = new Hold(target, incarnation),
        };
        draft.Become(ServiceState.Migrating, plan.Reason);
        draft.OrderBeside(NodeAction.Receive, target, incarnation, plan.Reason, peer: draft.Next.Owner);
        return draft.Done(plan.Reason);
    }

    private static string? ObjectionToMigration(Draft draft, ServicePlan plan) => draft switch
    {
        { Next: not { State: ServiceState.Started, Pending: null, IsFrozen: false, Owner: not null,
            Receiver: null, Hold: null, Journey: null or { Intent: Intent.Migrate } } } => "the service is busy, frozen or not started",
        { Situation.OwnerStanding: not OwnerStanding.Online } => "its owner is not online",
        { Situation.Membership: not { IsQuorate: true, IsLocked: false } } => "the cluster is locked or not quorate",
        _ when plan.Node is not { } node || draft.Situation.Membership.OnlineIncarnation(node) is null
            || draft.Situation.Membership.IsDrained(node) => $"{plan.Node} cannot take it any more",
        _ => null,
    };

    public static Decision ApplyStay(Draft draft, ServicePlan plan)
    {
        if (!draft.Next.AwaitsMigration)
        {
            return draft.Done("the plan is outdated: no migration is pending");
        }

        draft.EndJourney(plan.Result, plan.Reason);
        return draft.Done(plan.Reason);
    }

    /// <summary>The service has not moved yet.</summary>
    public static void OnReceiving(Draft draft, OperationEnded report)
    {
        if (draft.Next is not { Owner: { } owner, OwnerIncarnation: { } incarnation })
        {
            throw new InvariantViolation($"{draft.Next.Name}: a migration target responded, but there is no owner");
        }

        if (report.Outcome == OperationOutcome.Succeeded)
        {
            string reason = $"migrating from {owner} to {report.Node}";
            draft.Become(ServiceState.Migrating, reason);
            draft.Order(NodeAction.Migrate, owner, incarnation, reason, peer: report.Node);
            draft.Next = draft.Next with { UnverifiedTarget = report.Node };
            return;
        }

        StayAt(draft, owner, ResultCode.Fail, $"{report.Node} could not prepare for the migration{Culprit(report)}", isAgentsWord: false);
    }

    public static void OnMigrated(Draft draft, OperationEnded report)
    {
        NodeName source = report.Node;
        if (report is { Outcome: OperationOutcome.Succeeded, IsRunning: false })
        {
            string left = $"migrated from {source} and verified stopped there";
            draft.ReleaseOwner();
            if (draft.Next.Receiver is { } receiver)
            {
                Arrive(draft, receiver, source, left);
                return;
            }

            SeekAfterMigration(draft, $"{left}; the target node has since left, restarted or been fenced");
            return;
        }

        string reason = $"{source} could not migrate it{Culprit(report)}";
        if (report is { Outcome: OperationOutcome.Refused } or { ExitCode: InvalidConfiguration or StillHere, IsRunning: true })
        {
            ResultCode result = report.ExitCode switch
            {
                StillHere => ResultCode.Relocated,
                InvalidConfiguration => ResultCode.Invalid,
                _ => ResultCode.Fail,
            };
            StayAt(draft, source, result, reason, isAgentsWord: true);
            return;
        }

        // The guest may run on either node, so both must verify its stop.
        Journey journey = draft.Next.Journey ?? new Journey(Intent.Migrate);
        draft.EndJourney(ResultCode.Fail, reason);
        draft.Next = draft.Next with { Journey = new Journey(Intent.Recover) { Reasons = journey.Reasons.Add(reason) } };
        draft.BeginStop(ServiceState.Recoverable, $"{reason}; stopping it on both nodes before it is started again");
    }

    /// <summary>
    /// The migration failed, and the guest still runs on its owner. The target releases what it prepared. The guest is stopped only if its
    /// node is shutting down, or was drained with permission to restart it.
    /// </summary>
    private static void StayAt(Draft draft, NodeName owner, ResultCode result, string reason, bool isAgentsWord)
    {
        if (draft.Next.Receiver is { } receiver)
        {
            draft.StopBeside(receiver.Node, receiver.Incarnation, draft.Next.Epoch, $"{draft.Next.Name} stays on {owner}");
        }

        ServiceSituation situation = draft.Situation;
        Journey migration = draft.Next.Journey ?? new Journey(Intent.Migrate);
        bool isAutomatic = migration.RequestIds.IsEmpty;
        // A node that is shutting down has no time for another transfer.
        bool isGivenUp = !migration.HasOtherTargets || (isAgentsWord && situation.Membership.IsHandingOver(owner));
        draft.Next = draft.Next with { Receiver = null, Pending = null };
        if (isAutomatic && isGivenUp && MigrationRetry.MayRestart(owner, situation.Membership)
            && situation.Membership is { IsQuorate: true, IsMaintenance: false, IsLocked: false })
        {
            draft.Next = draft.Next with { Journey = new(Intent.Failback) { Origin = owner } };
            draft.BeginStop(ServiceState.Stopping, $"{reason}; it may not stay on {owner}, so it is stopped there and started elsewhere");
            return;
        }

        string next = !isAutomatic ? ""
            : MigrationRetry.ShouldLeave(owner, situation.Definition, situation.Configuration, situation.Membership)
                ? $"; {MigrationRetry.Record(draft, owner, migration)}"
            : PostponeMigration(draft, migration, isAgentsWord);
        draft.Become(ServiceState.Started, $"{reason}; it is still running on {owner}{next}");
        draft.EndJourney(result, draft.Next.Reason);
    }

    /// <summary>Backs off (rule S13). A failback that is given up waits for the next node that comes up.</summary>
    private static string PostponeMigration(Draft draft, Journey migration, bool isAgentsWord)
    {
        draft.BackOff();
        if ((isAgentsWord || draft.Next.StartFailures >= ReceiveAttemptsMax) && migration.Target is { } refused)
        {
            draft.Next = draft.Next with { Newcomers = draft.Next.Newcomers.Remove(refused) };
        }

        return migration.MustLeave ? "; the migration will be retried" : "";
    }

    private static void Arrive(Draft draft, Hold receiver, NodeName source, string reason)
    {
        draft.Next = draft.Next with { Owner = receiver.Node, OwnerIncarnation = receiver.Incarnation };
        draft.BeginStart(receiver.Node, receiver.Incarnation, $"{reason}; taking it over on {receiver.Node}", migratedFrom: source);
    }

    /// <summary>The guest is on the target or lost. A stop that was in progress continues on the target.</summary>
    public static void AfterSourceEnded(Draft draft, NodeName source, Hold receiver, string reason)
    {
        if (draft.Next.State == ServiceState.Migrating
            && draft.Situation.Membership.OnlineIncarnation(receiver.Node) == receiver.Incarnation)
        {
            Arrive(draft, receiver, source, reason);
            return;
        }

        StopAtReceiver(draft, receiver, reason);
    }

    public static void StopAtReceiver(Draft draft, Hold receiver, string reason)
    {
        draft.Next = draft.Next with { Owner = receiver.Node, OwnerIncarnation = receiver.Incarnation, Receiver = null };
        draft.Next = draft.Next with { Journey = draft.Next.Journey ?? new Journey(Intent.Recover) };
        bool isWanted = draft.Next.Journey is { Intent: Intent.Disable or Intent.Stop };
        draft.BeginStop(isWanted ? ServiceState.Stopping : ServiceState.Recoverable,
            $"{reason}; it may have migrated to {receiver.Node}: stopping it there");
    }

    /// <summary>
    /// Stops what an aborted migration left on its target. Only a stop or the end of the incarnation verifies that (rules S8 and S9).
    /// </summary>
    public static Decision SettleReceiver(Draft draft, ServiceEvent.InventoryReported report)
    {
        switch (report.Entry)
        {
            case { IsBusy: true }:
                return draft.Done("an operation is in progress there");
            case { IsRunning: true } entry:
                string reason = $"the migration to {report.Node} was aborted; stopping the instance there";
                draft.StopBeside(report.Node, report.Incarnation, entry.Epoch, reason);
                return draft.Done(reason);
            default:
                // The inventory may be older than the migration, and only a monitor verifies a stop (rule S9).
                return draft.Done($"not listed by {report.Node}, but a verified stop there is required before the next start");
        }
    }

    /// <summary>The receiver's incarnation ended. A transfer may still arrive there: see <see cref="UnverifiedMigration"/>.</summary>
    public static void OnReceiverEnded(Draft draft, NodeName receiver)
    {
        bool isUnanswered = draft.Next is { State: ServiceState.Migrating, Pending: { Action: NodeAction.Receive } };
        draft.Next = draft.Next with { Receiver = null };
        if (isUnanswered && draft.Next.Owner is { } owner)
        {
            draft.Next = draft.Next with { Pending = null };
            draft.Become(ServiceState.Started, $"{receiver} went down before the migration began; it is still running on {owner}");
            draft.EndJourney(ResultCode.Fail, draft.Next.Reason);
        }
    }

    private static void SeekAfterMigration(Draft draft, string reason)
    {
        Journey journey = draft.Next.Journey ?? new Journey(Intent.Recover);
        draft.Next = draft.Next with { Journey = journey with { Intent = Intent.Recover, Target = null } };
        draft.Become(ServiceState.Recovering, $"{reason}; looking for a node");
        draft.SeekPlacement();
    }
}
