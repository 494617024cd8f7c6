using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Resources;
using static Quorate.Scheduler.Core.Workflows.ReasonText;

namespace Quorate.Scheduler.Core.Workflows;

/// <summary>A service stays <c>Started</c> while its owner restarts a resource. After a failure, the status checks decide.</summary>
internal static class ResourceRestartWorkflow
{
    public static Decision OnRestart(Draft draft, ServiceEvent.CommandReceived command)
    {
        if (RelocationWorkflow.RefusalOfMove(draft, disabled: ResultCode.Invalid, failed: ResultCode.Fail) is var (code, refusal))
        {
            return CommandRules.Refuse(draft, command, code, refusal);
        }

        if (draft.Next is not { State: ServiceState.Started, Owner: { } owner, OwnerIncarnation: { } incarnation }
            || draft.Situation.Definition is not { InClone: null } definition)
        {
            return CommandRules.Refuse(
                draft, command, ResultCode.Invalid, "a resource can be restarted only in a started service that is not part of a clone");
        }

        ResourceNode[] all = [.. ResourceOrder.Start(definition.Tree).Skip(1).DistinctBy(each => each.Label)];
        if (Array.FindAll(all, each => each.Label == command.Argument || each.Name == command.Argument) is not [var resource])
        {
            return CommandRules.Refuse(draft, command, ResultCode.Invalid,
                $"name one of its resources: {string.Join(", ", all.Select(each => each.Label).DefaultIfEmpty("it has none"))}");
        }

        string reason = $"an operator asked for a restart of {resource.Label} on {owner}";
        draft.Next = draft.Next with
        {
            Journey = new(Intent.Convalesce) { Target = owner, Resource = resource.Label, RequestIds = [command.RequestId] },
        };
        draft.Become(ServiceState.Started, reason);
        draft.Order(NodeAction.Convalesce, owner, incarnation, reason);
        return draft.Done(reason);
    }

    public static void OnRestarted(Draft draft, OperationEnded report, string resource)
    {
        (ResultCode result, string reason) = report.Outcome == OperationOutcome.Succeeded
            ? (ResultCode.Success, $"{report.Detail} on {report.Node}")
            : (ResultCode.Fail, $"could not restart {resource}{Because(report.Detail)}");
        draft.Next = draft.Next with { Pending = null };
        draft.Become(ServiceState.Started, reason);
        draft.EndJourney(result, reason);
        draft.SeekPlacement();
    }
}
