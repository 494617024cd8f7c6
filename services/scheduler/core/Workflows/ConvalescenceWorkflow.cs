using Quorate.Contracts;
using Quorate.Contracts.V1;
using static Quorate.Scheduler.Core.Workflows.ReasonText;

namespace Quorate.Scheduler.Core.Workflows;

/// <summary>
/// A service stays <c>Started</c> while it runs without a non-critical resource, and while that resource is started again.
/// </summary>
internal static class ConvalescenceWorkflow
{
    public static Decision OnConvalesce(Draft draft, ServiceEvent.CommandReceived command)
    {
        ServiceRecord service = draft.Next;
        switch (service)
        {
            case { Journey: { } journey }:
                return CommandRules.Refuse(draft, command, ResultCode.Again,
                    $"another operation is in progress ({Text(journey.Intent)}); try again later");
            case { State: ServiceState.Started } when NodeLossWorkflow.IsOwnerLost(draft):
                return CommandRules.Refuse(draft, command, ResultCode.FencePending,
                    $"its owner {service.Owner} is lost and not fenced yet");
            case { State: ServiceState.Started, IsPartial: false }:
                return CommandRules.Refuse(draft, command, ResultCode.AlreadyRunning, $"all resources are running on {service.Owner}");
            case { State: ServiceState.Started, Owner: { } owner, OwnerIncarnation: { } incarnation }:
                string reason = $"an operator asked for it; starting the failed resources on {owner}";
                draft.Next = service with { Journey = new(Intent.Convalesce) { Target = owner, RequestIds = [command.RequestId] } };
                draft.Become(ServiceState.Started, reason);
                draft.Order(NodeAction.Convalesce, owner, incarnation, reason);
                return draft.Done(reason);
            case { State: ServiceState.Stopped or ServiceState.Disabled or ServiceState.Failed or ServiceState.Uninitialized }:
                return CommandRules.Refuse(draft, command, ResultCode.Invalid,
                    $"the service is {Text(service.State)}; convalesce requires a started service");
            default:
                return CommandRules.Refuse(draft, command, ResultCode.Again, $"the service is {Text(service.State)}; try again later");
        }
    }

    public static void OnConvalesced(Draft draft, OperationEnded report)
    {
        bool isWhole = report.Outcome == OperationOutcome.Succeeded;
        draft.Next = draft.Next with { Pending = null, IsPartial = draft.Next.IsPartial && !isWhole };
        draft.Become(ServiceState.Started, isWhole
            ? $"all resources are running on {report.Node} again"
            : $"{report.Node} could not start the failed resources{Culprit(report)}");
        draft.EndJourney(isWhole ? ResultCode.Success : ResultCode.Fail, draft.Next.Reason);
        if (!draft.Next.Newcomers.IsEmpty)
        {
            draft.SeekPlacement();
        }
    }

    /// <summary>True if the owner's inventory changes which resources of the current run are stopped.</summary>
    public static bool IsPartialNews(ServiceRecord service, InventoryEntry? entry) =>
        service is { State: ServiceState.Started, Pending: null } && entry is { IsRunning: true, IsBusy: false }
        && entry.Epoch == service.Epoch
        && (entry.IsPartial != service.IsPartial || IncompleteServices.IsNews(service, entry) || PartialServices.IsNews(service, entry));

    public static Decision TakePartial(Draft draft, InventoryEntry entry)
    {
        string? notStarted = IncompleteServices.IsNews(draft.Next, entry) ? entry.NotStarted : draft.Next.NotStarted;
        draft.Next = draft.Next with { IsPartial = entry.IsPartial, LeftStopped = [.. entry.LeftStopped ?? []], NotStarted = notStarted };
        draft.Become(ServiceState.Started, !draft.Next.LeftStopped.IsEmpty
            ? $"runs on {draft.Next.Owner} {PartialServices.Without(draft.Next, cause: "")}"
            : entry.IsPartial
            ? $"runs on {draft.Next.Owner} without a failed non-critical resource; restart the resource with quorate convalesce"
            : entry.NotStarted is not null ? $"runs on {draft.Next.Owner}"
            : $"all resources are running on {draft.Next.Owner}");
        return draft.Done(draft.Next.Reason);
    }
}
