using Quorate.Contracts;
using Quorate.Model;
using Quorate.Scheduler.Core.Placement;
using Quorate.Scheduler.Core.Placement.Forecasts;
using Quorate.Scheduler.Core.Placement.Rules;
using Quorate.Scheduler.Core.Standbys;
using static Quorate.Scheduler.Core.Workflows.ReasonText;

namespace Quorate.Scheduler.Core.Workflows;

/// <summary>From <c>Started</c> to <c>Stopping</c>, with the intent to start again on the same node or on another one.</summary>
internal static class RelocationWorkflow
{
    public static Decision OnRestart(Draft draft, ServiceEvent.CommandReceived command)
    {
        ServiceRecord service = draft.Next;
        if (RefusalOfMove(draft, disabled: ResultCode.Invalid, failed: ResultCode.Fail) is var (code, reason))
        {
            return CommandRules.Refuse(draft, command, code, reason);
        }

        if (service.State == ServiceState.Stopped)
        {
            return StartWorkflow.Seek(draft, command, Intent.Start);
        }

        draft.Next = draft.Next with { Journey = new(Intent.Restart) { Target = service.Owner, RequestIds = [command.RequestId] } };
        draft.BeginStop(ServiceState.Stopping, $"an operator asked for a restart on {service.Owner}");
        return draft.Done(draft.Next.Reason);
    }

    public static Decision OnRelocate(Draft draft, ServiceEvent.CommandReceived command)
    {
        ServiceRecord service = draft.Next;
        if ((RefusalOfMove(draft, disabled: ResultCode.Invalid, failed: ResultCode.Abort) ?? RefusalOfTarget(draft, command.Node))
            is var (code, reason))
        {
            return CommandRules.Refuse(draft, command, code, reason);
        }

        if (command.Argument != FailedVerifications.Force && FailedVerifications.RefusalOf(draft.Situation, command.Node) is { } failure)
        {
            return CommandRules.Refuse(draft, command, ResultCode.Domain, failure);
        }

        if (service.State == ServiceState.Stopped)
        {
            return StartWorkflow.Seek(draft, command, Intent.Relocate);
        }

        if (command.Node == service.Owner)
        {
            return CommandRules.Refuse(draft, command, ResultCode.AlreadyRunning, $"the service is already running on {service.Owner}");
        }

        // Unlike rgmanager, check for another node before the service is stopped.
        if (!draft.Situation.Membership.Nodes.Any(node => node.Name != service.Owner && ScoreOf(draft, node.Name) != Score.Illegal
            && NodeBans.Find(service, node.Name, draft.Situation.Now) is null))
        {
            return CommandRules.Refuse(draft, command, ResultCode.Relocated, $"no other node may run it; it stays on {service.Owner}");
        }

        if (draft.Situation is not { Others.IsEmpty: true, OtherLoad: null }
            && RelocationPreview.Refusal(draft.Situation, command.Node) is var (refused, why))
        {
            return CommandRules.Refuse(draft, command, refused, why);
        }

        draft.Next = draft.Next with
        {
            Journey = new(Intent.Relocate) { Target = command.Node, Origin = service.Owner, RequestIds = [command.RequestId] },
        };
        draft.BeginStop(ServiceState.Stopping,
            $"an operator requested relocation from {service.Owner} to {command.Node?.Value ?? "another node"}");
        return draft.Done(draft.Next.Reason);
    }

    public static Decision ApplyRelocate(Draft draft, ServicePlan plan)
    {
        if (draft.Next is not { State: ServiceState.Started, Pending: null, Journey: null, IsFrozen: false }
            || !draft.Situation.Membership.IsQuorate)
        {
            return draft.Done("the plan is outdated: the service is busy, frozen or not started");
        }

        draft.Next = draft.Next with { Journey = new(Intent.Failback) { Target = plan.Node, Origin = draft.Next.Owner } };
        draft.BeginStop(ServiceState.Stopping, plan.Reason);
        return draft.Done(plan.Reason);
    }

    /// <summary>Why a service cannot be restarted or relocated now; null if it can.</summary>
    public static (ResultCode Code, string Reason)? RefusalOfMove(Draft draft, ResultCode disabled, ResultCode failed)
    {
        ServiceRecord service = draft.Next;
        return service.State switch
        {
            _ when service.Journey is { } journey => (ResultCode.Deadlock, $"another operation is in progress ({Text(journey.Intent)})"),
            ServiceState.Disabled or ServiceState.Uninitialized => (disabled, $"the service is {Text(service.State)}; enable it first"),
            ServiceState.Failed => (failed, $"the service has failed ({service.Reason}); disable it first"),
            ServiceState.Started when NodeLossWorkflow.IsOwnerLost(draft) =>
                (ResultCode.FencePending, $"its owner {service.Owner} is lost and not fenced yet"),
            ServiceState.Started when service.Owner is { } owner && BusProblems.IsSilent(draft.Situation.Membership.ProblemsOf(owner)) =>
                (ResultCode.Again, $"its owner {owner} has lost the bus; if that lasts, the service moves by itself"),
            ServiceState.Started when draft.Situation.IsDatabaseTooSlow => (ResultCode.Again,
                $"the database commits too slowly to start a service; it stays on {service.Owner} (see quorate doctor)"),
            ServiceState.Started or ServiceState.Stopped => null,
            _ => (ResultCode.Again, $"the service is {Text(service.State)}; try again later"),
        };
    }

    public static (ResultCode Code, string Reason)? RefusalOfTarget(Draft draft, NodeName? target)
    {
        MembershipView membership = draft.Situation.Membership;
        if (target is { } node)
        {
            if (!membership.IsOnline(node))
            {
                return (ResultCode.NoNode, draft.Situation.Configuration.FindNode(node) is null
                    ? $"there is no node {node}" : $"{node} is not online");
            }

            if (membership.IsDrained(node))
            {
                return (ResultCode.Domain, membership.IsHandingOver(node)
                    ? $"{node} {membership.WhyDrained(node)}; choose another node"
                    : $"{node} is drained; undrain it first (quorate undrain {node})");
            }

            if (membership.WhyUnhealthy(node) is { } why)
            {
                return (ResultCode.Domain, $"{node} {why}; choose another node");
            }

            if (NodeBans.Objection(draft.Next, node, draft.Situation.Now) is { } banned)
            {
                return (ResultCode.Domain, banned);
            }

            if (ScoreOf(draft, node) == Score.Illegal)
            {
                return (ResultCode.Domain, $"{node} is not allowed by the service's failover domain");
            }
        }

        return draft.Next switch
        {
            { Hold: { } hold } when !membership.IsOnline(hold.Node) =>
                (ResultCode.FencePending, $"it may still run on {hold.Node}, which is offline and not fenced"),
            // The migration target must verify the stop first.
            { State: not ServiceState.Migrating, Receiver: { } receiver } when !membership.IsOnline(receiver.Node) =>
                (ResultCode.FencePending, $"it may have migrated to {receiver.Node}, which is offline and not fenced; "
                    + $"if the node is powered off, run: quorate fence ack {receiver.Node}"),
            { Hold: { } hold } when target is { } wanted && wanted != hold.Node =>
                (ResultCode.Fail, $"it may still run on {hold.Node}, where its stop was not verified, so it can start only there; "
                    + "disable it to retry the stop, or check the node and confirm "
                    + $"(quorate disable {draft.Next.Name} --confirm-stopped {hold.Node})"),
            _ => null,
        };
    }

    public static bool IsMoving(ServiceRecord service) => service.Journey is { Intent: Intent.Relocate or Intent.Failback };

    private static Score ScoreOf(Draft draft, NodeName node) => draft.Situation.Definition is { } definition
        ? FailoverDomainScore.Of(node, definition, draft.Situation.Configuration, draft.Situation.Membership, draft.Next)
        : Score.Illegal;
}
