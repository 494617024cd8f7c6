using Quorate.Contracts;
using static Quorate.Scheduler.Core.Workflows.ReasonText;

namespace Quorate.Scheduler.Core.Workflows;

/// <summary>
/// A <c>Started</c>, <c>Stopped</c> or <c>Disabled</c> service keeps its state. While frozen, it is not started, stopped or recovered.
/// </summary>
internal static class FreezeWorkflow
{
    public static Decision OnFreeze(Draft draft, ServiceEvent.CommandReceived command)
    {
        ServiceRecord service = draft.Next;
        if (service.IsFrozen)
        {
            draft.Answer(command.RequestId, ResultCode.Success, ["the service is already frozen"]);
            return draft.Done("the service is already frozen");
        }

        if (service.Journey is { } journey || !service.IsIdle)
        {
            return CommandRules.Refuse(draft, command, ResultCode.Again,
                $"another operation is in progress ({Text(service.Journey?.Intent ?? Intent.Stop)}); try again later");
        }

        if (service.State is not (ServiceState.Started or ServiceState.Stopped or ServiceState.Disabled))
        {
            return CommandRules.Refuse(draft, command, ResultCode.Again,
                $"the service is {Text(service.State)}; only a started, stopped or disabled service can be frozen");
        }

        draft.Next = service with { IsFrozen = true };
        draft.Become(service.State, $"frozen by an operator while {Text(service.State)}: recovery and relocation are suspended");
        draft.Answer(command.RequestId, ResultCode.Success, [draft.Next.Reason]);
        return draft.Done(draft.Next.Reason);
    }

    public static Decision OnUnfreeze(Draft draft, ServiceEvent.CommandReceived command)
    {
        if (!draft.Next.IsFrozen)
        {
            draft.Answer(command.RequestId, ResultCode.Success, ["the service was not frozen"]);
            return draft.Done("the service was not frozen");
        }

        draft.Next = draft.Next with { IsFrozen = false };
        bool seeks = draft.Next is { State: ServiceState.Stopped, AwaitsTransition: false };
        draft.Become(draft.Next.State, $"unfrozen by an operator; {WhatUnfreezingDoes(draft)}");
        if (seeks)
        {
            draft.Next = draft.Next with { RetryAt = null };
            draft.SeekPlacement();
        }

        draft.Answer(command.RequestId, ResultCode.Success, [draft.Next.Reason]);
        return draft.Done(draft.Next.Reason);
    }

    private static string WhatUnfreezingDoes(Draft draft) => draft.Next switch
    {
        { State: ServiceState.Started } when NodeLossWorkflow.IsOwnerLost(draft) =>
            $"its owner {draft.Next.Owner} is lost: it starts elsewhere once that node is fenced",
        { State: ServiceState.Started } service => $"monitoring resumes on {service.Owner}",
        { State: ServiceState.Stopped, AwaitsTransition: false } => "the best node starts it",
        { State: ServiceState.Stopped } => "it stays stopped until the next node transition",
        _ => "it stays disabled until it is enabled",
    };
}
