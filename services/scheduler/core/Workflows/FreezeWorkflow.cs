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
        Announce(draft);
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
        if (draft.Next is { State: ServiceState.Stopped } or { FailedResource: not null })
        {
            SearchBeforeStart.TakePrecaution(draft);
        }

        Announce(draft);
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

    /// <summary>Repeats the announcement if the owner's inventory shows that it was lost or overtaken.</summary>
    public static void Reconcile(Draft draft, ServiceEvent.InventoryReported report)
    {
        if (report.Incarnation == draft.Next.OwnerIncarnation && report.Entry?.IsFrozen == !draft.Next.IsFrozen)
        {
            Announce(draft);
        }
    }

    /// <summary>The owner repairs some failures by itself. An executor that cannot search may not know the message type.</summary>
    private static void Announce(Draft draft)
    {
        if (draft.Next is { State: ServiceState.Started, Owner: { } owner, OwnerIncarnation: { } incarnation } service
            && draft.Situation.Membership.Nodes.Any(
                node => node is { State: NodeState.Online, CanSearch: true } && node.Incarnation == incarnation))
        {
            draft.Add(new Effect.AnnounceFreeze(owner, incarnation, service.Name, service.IsFrozen));
        }
    }

    private static string WhatUnfreezingDoes(Draft draft) => draft.Next switch
    {
        { State: ServiceState.Started } when NodeLossWorkflow.IsOwnerLost(draft) =>
            $"its owner {draft.Next.Owner} is lost: it starts elsewhere once that node is fenced",
        { State: ServiceState.Started } service => $"monitoring resumes on {service.Owner}",
        { State: ServiceState.Stopped, AwaitsOperator: true } => "it stays stopped until it is enabled",
        { State: ServiceState.Stopped, AwaitsTransition: false } => "the best node starts it",
        { State: ServiceState.Stopped } => "it stays stopped until the next node transition",
        _ => "it stays disabled until it is enabled",
    };
}
