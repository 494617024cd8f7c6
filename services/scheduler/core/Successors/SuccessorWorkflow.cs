using System.Globalization;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core.Workflows;

namespace Quorate.Scheduler.Core.Successors;

/// <summary>Appoints, withdraws and settles the successor of a service. Nothing else clears it (rule S18).</summary>
internal static class SuccessorWorkflow
{
    /// <summary>By then the fence that a takeover relied on is stored, unless the replicas have lost it or the owner survived it.</summary>
    private static readonly TimeSpan FenceWaitMax = TimeSpan.FromSeconds(30);

    /// <summary>A successor that stays silent for so long cannot be fenced without an operator.</summary>
    private static readonly TimeSpan AnswerWaitMax = TimeSpan.FromMinutes(1);

    public static Decision OnChosen(Draft draft, ServiceEvent.SuccessorChosen choice)
    {
        ServiceRecord service = draft.Next;
        (string digest, int version) = (draft.Situation.Configuration.Digest, draft.Situation.Configuration.Version);
        if (choice.Node is not { } node || draft.Situation.Membership.OnlineIncarnation(node) is not { } incarnation)
        {
            Withdraw(draft, choice.Reason);
            if (service.Successor is not null && draft.Next.Successor is null && ReconfigurationWorkflow.IsBehind(draft))
            {
                // A rename may be waiting.
                draft.SeekSweep();
            }

            draft.Next = draft.Next.NoSuccessorReason == choice.Reason ? draft.Next : draft.Next with { NoSuccessorReason = choice.Reason };
        }
        else if (service.Successor is null && SuccessorRules.ObjectionOf(service) is null)
        {
            draft.Next = service with
            {
                NewestEpoch = service.NextEpoch, Successor = new(node, incarnation, service.NextEpoch, digest, version),
                NoSuccessorReason = null,
            };
        }
        else if (service.Successor is { Withdrawal: null, TakenAt: null } kept && kept.Incarnation == incarnation)
        {
            // A node keeps only the last few configurations.
            draft.Next = service with { Successor = kept with { ConfigurationDigest = digest, ConfigurationVersion = version } };
            Send(draft);
        }

        return draft.Done(choice.Node is null ? $"it has no successor: {choice.Reason}" : $"its successor is {choice.Node}");
    }

    public static Decision OnReported(Draft draft, ServiceEvent.StartReported report)
    {
        if (draft.Next.Successor is not { } successor || (successor.Incarnation, successor.Epoch) != (report.Incarnation, report.Epoch))
        {
            return draft.Done("the report is about another start; ignored");
        }

        switch (report.State, successor)
        {
            case (_, { TakenAt: { } takenAt }):
                RequestOverdueFence(draft, takenAt);
                break;
            case (StartState.Taken, _):
                Change(draft, successor with { TakenAt = draft.Situation.Now });
                break;
            case (StartState.Withdrawn, { Withdrawal: not null }):
                Clear(draft);
                break;
            case (_, { Withdrawal: not null }):
                Send(draft);
                break;
            case (StartState.Prepared, _):
                Change(draft, successor with { IsPrepared = true });
                break;
            default:
                Change(draft, successor with { IsPrepared = false, Session = report.Session });
                Send(draft);
                break;
        }

        NodeLossWorkflow.Settle(draft);
        return draft.Done(draft.Next.Reason);
    }

    /// <summary>Clears a lost successor that cannot be fenced, once the owner has outlived its lease.</summary>
    /// <remarks>A successor starts only on a renewal that follows the end of the owner, and this one will get none.</remarks>
    public static void NoteInventory(Draft draft, ServiceEvent.InventoryReported report)
    {
        if (draft.Next is { Successor: { TakenAt: null } successor } service
            && service.Owner == report.Node && service.OwnerIncarnation == report.Incarnation
            && draft.Situation.Membership.Find(successor.Node) is { } member && member.Incarnation == successor.Incarnation
            && report.Generation >= member.UnrenewableSince)
        {
            Clear(draft);
        }
    }

    /// <summary>Acts on the end of the successor or of the owner.</summary>
    public static void Settle(Draft draft)
    {
        AnswerOverdue(draft);
        (ServiceRecord service, MembershipView membership) = (draft.Next, draft.Situation.Membership);
        if (service is not { Successor: { } successor, Owner: { } owner, OwnerIncarnation: { } incarnation })
        {
            return;
        }

        if (membership.HasEnded(new(successor.Node, successor.Incarnation), service))
        {
            Clear(draft);
        }
        else if (!membership.HasEnded(new(owner, incarnation), service))
        {
            return;
        }
        else if (successor.TakenAt is not null || (successor.Withdrawal is null && IsStillTheChoice(draft, successor, owner)))
        {
            HandOver(draft, successor, owner);
        }
        else
        {
            Withdraw(draft, $"its owner {owner} has ended");
            string reason = $"its owner {owner} is down, and its successor {successor.Node} may have started it; "
                + $"waiting for {successor.Node} to respond or be fenced (if it is powered off, run: quorate fence ack {successor.Node})";
            if (draft.Next.Successor is not null && draft.Next.Reason != reason)
            {
                draft.Become(draft.Next.State, reason);
            }
        }
    }

    /// <summary>A start that was never sent is cleared at once.</summary>
    public static void Withdraw(Draft draft, string reason)
    {
        if (draft.Next.Successor is { Session: null })
        {
            draft.Next = draft.Next with { Successor = null };
        }
        else if (draft.Next.Successor is { Withdrawal: null } successor)
        {
            Change(draft, successor with { Withdrawal = reason });
            Send(draft);
        }
    }

    /// <summary>Sends the start or its withdrawal, for the first time or again.</summary>
    public static void Send(Draft draft)
    {
        if (draft.Next is not { Successor: { Session: { } session } next, Owner: { } owner, OwnerIncarnation: { } incarnation } service)
        {
            return;
        }

        draft.Add(next.Withdrawal is not null
            ? new Effect.Withdraw(next.Node, next.Incarnation, new() { Service = service.Name, Epoch = next.Epoch })
            : new Effect.Prepare(next.Node, next.Incarnation, session, new()
            {
                Service = service.Name, Epoch = next.Epoch, Owner = owner, OwnerIncarnation = incarnation,
                ConfigurationDigest = next.ConfigurationDigest, ConfigurationVersion = next.ConfigurationVersion,
                Priority = draft.Situation.Definition?.Priority ?? 0, Facts = service.Facts,
            }));
    }

    private static void AnswerOverdue(Draft draft)
    {
        if (draft.Next.Successor is not { AnswersSince: { } since, Node: var node } successor
            || (draft.Situation.Now - since).Duration() < AnswerWaitMax
            || draft.Situation.Membership.HasEnded(new(node, successor.Incarnation), draft.Next))
        {
            return;
        }

        Change(draft, successor with { Answers = [], AnswersSince = null });
        foreach (Effect.Answer answer in successor.Answers)
        {
            draft.Answer(answer.RequestId, ResultCode.FencePending,
            [
                $"the command is stored, but the successor {node} has not confirmed it, and may still start the service if its owner fails "
                    + $"(if {node} is powered off, run: quorate fence ack {node})",
            ]);
        }
    }

    private static void Change(Draft draft, Successor next) =>
        draft.Next = draft.Next.Successor == next ? draft.Next : draft.Next with { Successor = next };

    /// <summary>An owner that has left or restarted may be the best node again, so that only a fence skips the planner.</summary>
    private static bool IsStillTheChoice(Draft draft, Successor successor, NodeName owner) =>
        draft.Situation.Membership is { IsQuorate: true, IsLocked: false, IsMaintenance: false } membership
        && membership.Find(owner) is { State: NodeState.Fenced } && membership.IsAvailable(successor.Node)
        && successor.ConfigurationDigest == draft.Situation.Configuration.Digest;

    /// <summary>The successor has not started the service and never will, so that whatever waited for it continues.</summary>
    private static void Clear(Draft draft)
    {
        Successor? successor = draft.Next.Successor;
        draft.Next = draft.Next with { Successor = null };
        foreach (Effect.Answer answer in successor?.Answers ?? [])
        {
            draft.Add(answer);
        }

        if (successor?.StopResult is { } result)
        {
            OperationResults.Take(draft, result);
        }
        else if (ReconfigurationWorkflow.IsBehind(draft))
        {
            draft.SeekSweep();
        }
        else if (draft.Next.IsIdle)
        {
            draft.SeekPlacement();
        }
    }

    /// <summary>Makes the successor the owner. If it has taken the start already, it repeats the result (rule S8).</summary>
    private static void HandOver(Draft draft, Successor successor, NodeName owner)
    {
        ServiceRecord service = draft.Next;
        foreach (Effect.Answer answer in successor.Answers)
        {
            draft.Answer(answer.RequestId, ResultCode.Again, [$"{successor.Node} has just taken the service over; repeat the command"]);
        }

        // No freeze was confirmed, or there would be no successor.
        draft.Next = service with { Successor = null, IsFrozen = false };
        string reason = $"taking over from {owner}, which is down, on its successor {successor.Node}";
        if (service.Epoch < successor.Epoch && service.Journey is null)
        {
            draft.At = draft.Situation.Membership.Find(owner) is { State: NodeState.Fenced } fenced ? fenced.Since : null;
            NodeLossWorkflow.ReleaseEndedOwner(draft, owner);
            draft.TakeOwnership(successor.Node, successor.Incarnation, reason);
            (string digest, int version) = (successor.ConfigurationDigest, successor.ConfigurationVersion);
            draft.Next = draft.Next with
            {
                Epoch = successor.Epoch, Journey = new(Intent.Start), RunsBy = digest, RunsByVersion = version,
                Pending = draft.FirstAttempt(NodeAction.Start, successor.Node, successor.Incarnation)
                    with { ConfigurationDigest = digest, ConfigurationVersion = version },
            };
            draft.Send(reason);
            return;
        }

        // A later operation was ordered on the owner, and its workflow continues after a stop on the successor.
        Journey journey = service.Journey is { RequestIds.IsEmpty: false } or { Intent: Intent.Stop or Intent.Disable }
            ? NodeLossWorkflow.Without(service.Journey, owner) : new(Intent.Start);
        draft.ReleaseOwner();
        draft.Next = draft.Next with { Hold = new(successor.Node, successor.Incarnation), Journey = journey };
        draft.Become(ServiceState.Stopping, $"{successor.Node} took it over from {owner} during another operation; stopping it there");
        draft.Order(NodeAction.Stop, successor.Node, successor.Incarnation, draft.Next.Reason);
    }

    private static void RequestOverdueFence(Draft draft, DateTimeOffset takenAt)
    {
        if (draft.Next is { Owner: { } owner, Successor: { } successor } service && draft.Situation.OwnerStanding == OwnerStanding.Online
            && (draft.Situation.Now - takenAt).Duration() >= FenceWaitMax)
        {
            Change(draft, successor with { TakenAt = draft.Situation.Now });
            draft.Add(new Effect.Fence(new FenceNode
            {
                RequestId = string.Create(CultureInfo.InvariantCulture, $"takeover {successor.Epoch} of {service.Name} at {takenAt:s}"),
                Node = owner,
                Incarnation = service.OwnerIncarnation,
                Reason = $"{successor.Node} has taken {service.Name} over from it, and no fence is stored",
            }));
        }
    }
}
