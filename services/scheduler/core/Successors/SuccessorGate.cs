using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core.Workflows;

namespace Quorate.Scheduler.Core.Successors;

/// <summary>Reviews every decision about a service that has a successor, so that workflows need not know of it (rule S18).</summary>
/// <remarks>
/// The successor can start the service at any moment. Until it has confirmed a withdrawal, the record therefore keeps its owner and its
/// resources, and nothing else starts them. A stop is sent together with the withdrawal, and only a result that gives up
/// the owner waits.
/// </remarks>
internal static class SuccessorGate
{
    /// <param name="situation">What the decision was made in.</param>
    /// <param name="cause">Null for a plan.</param>
    /// <param name="decision">As the workflow made it.</param>
    public static Decision Review(ServiceSituation situation, ServiceEvent? cause, Decision decision)
    {
        if (situation.Service.Successor is not { } before || decision.Next.Successor is not { } successor
            || decision is { IsChanged: false, Effects.IsEmpty: true })
        {
            return decision;
        }

        if (successor.Session is not null && MustWait(situation.Service, before, decision))
        {
            return Postpone(new Draft(situation), before, cause);
        }

        Draft draft = new(situation with { Service = decision.Next });
        if ((SuccessorRules.ObjectionOf(decision.Next) ?? SuccessorRules.ObjectionTo(successor, decision.Next, situation.Now)) is { } why)
        {
            SuccessorWorkflow.Withdraw(draft, why);
        }
        else if (!ReferenceEquals(decision.Next.Facts, situation.Service.Facts))
        {
            SuccessorWorkflow.Send(draft);
        }

        Effect.Answer[] promises = [.. decision.Effects.OfType<Effect.Answer>().Where(answer => IsPromise(answer, draft))];
        if (promises.Length > 0 && draft.Next.Successor is { } waiting)
        {
            if (waiting.Answers.Length >= Journey.RequestsMax)
            {
                return Postpone(new Draft(situation), before, cause);
            }

            waiting = waiting with { Answers = [.. waiting.Answers, .. promises], AnswersSince = waiting.AnswersSince ?? situation.Now };
            draft.Next = draft.Next with { Successor = waiting };
        }

        // The withdrawal goes first, because the result of a stop waits for it.
        return decision with
        {
            Next = draft.Next,
            Effects = [.. draft.Done("").Effects, .. decision.Effects.Where(effect => !promises.Contains(effect))],
            IsChanged = decision.IsChanged || draft.IsChanged,
        };
    }

    /// <summary>True for a response by which the operator would assume that the service does not start on the successor.</summary>
    private static bool IsPromise(Effect.Answer answer, Draft draft) => answer.Result == ResultCode.Success
        && draft.Next.Successor is { } successor
        && (draft.Next.IsFrozen || NodeBans.Find(draft.Next, successor.Node, draft.Situation.Now) is not null);

    /// <summary>A restart that keeps the owner and the resources need not wait.</summary>
    private static bool MustWait(ServiceRecord before, Successor successor, Decision decision) =>
        decision.Next.OwnerIncarnation != before.OwnerIncarnation || decision.Next.RunsBy != before.RunsBy
        || decision.Effects.OfType<Effect.Operate>().Any(effect => effect.Command.Incarnation == successor.Incarnation
            || effect.Command.Action is not (NodeAction.Stop or NodeAction.Start or NodeAction.Probe or NodeAction.Convalesce));

    private static OperationEnded? StopResultIn(ServiceRecord record, ServiceEvent? cause) =>
        cause is ServiceEvent.OperationEnded { Report: { Action: NodeAction.Stop } result } && result.Epoch == record.PendingEpoch
        && record.Pending is { Action: NodeAction.Stop } stop && (stop.Node, stop.Incarnation) == (result.Node, result.Incarnation)
            ? result : null;

    /// <summary>Only a command and the result of a stop need care. Plans, deadlines and inventories come again.</summary>
    private static Decision Postpone(Draft draft, Successor successor, ServiceEvent? cause)
    {
        string reason = $"its successor {successor.Node} has not yet confirmed that it will not start the service";
        if (StopResultIn(draft.Next, cause) is { } result && successor.StopResult?.Epoch != result.Epoch)
        {
            draft.Next = draft.Next with { Successor = successor with { StopResult = result } };
            draft.Become(draft.Next.State, reason);
        }

        SuccessorWorkflow.Withdraw(draft, "it is being changed");
        return cause is ServiceEvent.CommandReceived command
            ? CommandRules.Refuse(draft, command, ResultCode.Again, $"{reason}; try again later")
            : draft.Done(reason);
    }
}
