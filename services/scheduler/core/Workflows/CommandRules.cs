using Quorate.Contracts;
using static Quorate.Scheduler.Core.Workflows.ReasonText;

namespace Quorate.Scheduler.Core.Workflows;

/// <summary>Refuses the commands that the state of the cluster forbids, and passes the others to their workflows.</summary>
internal static class CommandRules
{
    public static Decision OnCommand(Draft draft, ServiceEvent.CommandReceived command)
    {
        if (draft.Next.Journey?.RequestIds.Contains(command.RequestId) == true)
        {
            return draft.Done("this request is already in progress");
        }

        // A parked service does not reach this code.
        if (command.Kind == CommandKind.Unpark)
        {
            draft.Answer(command.RequestId, ResultCode.Success, ["it is not parked"]);
            return draft.Done("it is not parked");
        }

        if (!draft.Situation.Membership.IsQuorate)
        {
            return Refuse(draft, command, ResultCode.Quorum, "the cluster is not quorate");
        }

        if (draft.Next.IsFrozen && command.Kind is not (CommandKind.Freeze or CommandKind.Unfreeze or CommandKind.Ban or CommandKind.Unban))
        {
            return Refuse(draft, command, ResultCode.Frozen, "the service is frozen; unfreeze it first");
        }

        if (draft.Situation.Definition is null && command.Kind is not (CommandKind.Disable or CommandKind.Stop or CommandKind.StopHold
            or CommandKind.Unfreeze or CommandKind.ConfirmStopped))
        {
            return Refuse(draft, command, ResultCode.NoService, $"{draft.Next.Name} is not in the configuration");
        }

        // The planner places nothing then, so these commands would never get a response.
        if (draft.Situation.Configuration.ResourceManager.IsDisabled && command.Kind is not (CommandKind.Disable or CommandKind.Stop
            or CommandKind.StopHold or CommandKind.Freeze or CommandKind.Unfreeze or CommandKind.ConfirmStopped))
        {
            return Refuse(draft, command, ResultCode.Invalid,
                "the resource manager is disabled in the configuration (rm/@disabled), so no service can start");
        }

        if (draft.Situation.Membership.IsLocked
            && command.Kind is (CommandKind.Enable or CommandKind.Restart or CommandKind.Relocate or CommandKind.Migrate
                or CommandKind.RestartResource))
        {
            return Refuse(draft, command, ResultCode.Again,
                "the cluster is locked, so no service can start; unlock it first (quorate unlock)");
        }

        if (command.Kind is CommandKind.Enable or CommandKind.Restart or CommandKind.Relocate or CommandKind.Migrate
            && IncompleteServices.Describe(draft.Situation.Definition) is { } incomplete)
        {
            return Refuse(draft, command, ResultCode.Invalid, incomplete);
        }

        NodeLossWorkflow.Settle(draft);
        return command.Kind switch
        {
            CommandKind.Enable => StartWorkflow.OnEnable(draft, command),
            CommandKind.Disable => DisableWorkflow.OnDisable(draft, command),
            CommandKind.Stop or CommandKind.StopHold => StopWorkflow.OnStop(draft, command),
            CommandKind.Migrate => MigrationWorkflow.OnMigrate(draft, command),
            CommandKind.Restart => RelocationWorkflow.OnRestart(draft, command),
            CommandKind.Freeze => FreezeWorkflow.OnFreeze(draft, command),
            CommandKind.Unfreeze => FreezeWorkflow.OnUnfreeze(draft, command),
            CommandKind.Convalesce => ConvalescenceWorkflow.OnConvalesce(draft, command),
            CommandKind.RestartResource => ResourceRestartWorkflow.OnRestart(draft, command),
            CommandKind.Ban => BanWorkflow.OnBan(draft, command),
            CommandKind.Unban => BanWorkflow.OnUnban(draft, command),
            CommandKind.ConfirmStopped => DisableWorkflow.OnConfirmStopped(draft, command),
            _ => RelocationWorkflow.OnRelocate(draft, command),
        };
    }

    public static Decision Refuse(Draft draft, ServiceEvent.CommandReceived command, ResultCode code, string reason)
    {
        if (code == ResultCode.AlreadyRunning)
        {
            // The requested state already holds, so this is not a refusal.
            draft.Answer(command.RequestId, code, [reason]);
        }
        else
        {
            draft.Refuse(command.RequestId, code, reason);
        }

        return draft.Done(reason);
    }

    public static Decision RefuseFull(Draft draft, ServiceEvent.CommandReceived command) =>
        Refuse(draft, command, ResultCode.Again, $"{Journey.RequestsMax} commands are already waiting for this service; try again later");

    /// <summary>Responds to the commands that this one replaces.</summary>
    public static void Supersede(Draft draft, ServiceEvent.CommandReceived command) =>
        draft.EndJourney(ResultCode.Abort, $"superseded by a later command ({Text(command.Kind)})");
}
