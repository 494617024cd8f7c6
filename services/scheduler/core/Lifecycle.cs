using System.Globalization;
using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;

namespace Quorate.Scheduler.Core;

/// <summary>
/// Decides what one event means for one service. An owner is replaced only after a stop it proved at a later epoch, or after its
/// incarnation ended (rule S8); everything here serves that sentence.
/// </summary>
/// <remarks>Source: rgmanager.md 3.3 to 3.8.</remarks>
public static partial class Lifecycle
{
    /// <summary>
    /// The attempt, about a minute after the first, at which commands that wait for a lost node are answered: a fence device or time would have
    /// decided by then, and a person may take all night. A node that is online and still not fenced by then is asked to stop the service again.
    /// </summary>
    private const int AttemptAnswered = 6;

    /// <summary>Decides about a single-service event. Late, doubled and foreign events change nothing and say so.</summary>
    /// <param name="situation">The whole input, including the instant.</param>
    /// <param name="cause">What happened.</param>
    /// <returns>Always a decision; see <see cref="Decision.IsChanged"/>.</returns>
    /// <exception cref="InvariantViolation">Something that cannot be: an error of our own about this service, whatever threw it (rule S13).</exception>
    public static Decision Decide(ServiceSituation situation, ServiceEvent cause) => Guarded(situation, draft => cause switch
        {
            ServiceEvent.CommandReceived command => OnCommand(draft, command),
            ServiceEvent.OperationEnded ended => OnOperationEnded(draft, ended.Report),
            ServiceEvent.StatusFailed failed => OnStatusFailed(draft, failed.Report),
            ServiceEvent.DeadlineDue => OnDeadline(draft),
            ServiceEvent.InventoryReported report => OnInventory(draft, report),
            ServiceEvent.CopySearched report when draft.Next.State == ServiceState.Started =>
                Adoption.OnOwnerSearched(Settled(draft), report),
            ServiceEvent.CopySearched report => SearchBeforeStart.OnFinding(Settled(draft), report),
            ServiceEvent.CopyReported report => Adoption.OnUnmanaged(Settled(draft), report),
            ServiceEvent.OwnerEnded ended => OnOwnerEnded(draft, ended),
            _ => throw new InvariantViolation($"unknown event {cause.GetType().Name}"),
        });

    /// <summary>Nothing but our own code runs in here: what it throws is about this service, and sets this one aside, not the process.</summary>
    private static Decision Guarded(ServiceSituation situation, Func<Draft, Decision> decide)
    {
        try
        {
            return decide(new Draft(situation));
        }
        catch (Exception broken) when (broken is not InvariantViolation)
        {
            throw new InvariantViolation($"{situation.Service.Name}: {broken.GetType().Name}, {broken.Message}", broken);
        }
    }

    /// <summary>
    /// Takes note of incarnations that ended: a hold on one is void, an owner in one runs nothing. Every other decision comes
    /// after this, so that a fact counts as soon as it is known, whichever event arrives first.
    /// </summary>
    private static void Settle(Draft draft)
    {
        MigrationRetry.Expire(draft);
        ServiceRecord service = draft.Next;
        if (service.Hold is { } hold && HasEnded(draft, hold.Node, hold.Incarnation))
        {
            draft.Next = draft.Next with { Hold = null };
            if (service.IsRetryingStop)
            {
                draft.Next = draft.Next with { Journey = hold.Interrupted };
                AfterStop(draft, hold.Node, $"{hold.Node} was fenced or restarted, which confirms the stop");
                service = draft.Next;
            }
        }

        if (service.Receiver is { } receiver && HasEnded(draft, receiver.Node, receiver.Incarnation))
        {
            OnReceiverEnded(draft, receiver.Node);
            service = draft.Next;
        }

        if (service is { Owner: { } owner, OwnerIncarnation: { } incarnation } && HasEnded(draft, owner, incarnation))
        {
            ReleaseEndedOwner(draft, owner);
        }
        else if (service is { Owner: null, Pending: { } pending } && HasEnded(draft, pending.Node, pending.Incarnation))
        {
            draft.Next = draft.Next with { Pending = null };
            if (service.State == ServiceState.Stopping)
            {
                AfterStop(draft, pending.Node, $"{pending.Node} left, restarted or was fenced, which confirms the stop");
            }
        }
    }

    private static Draft Settled(Draft draft)
    {
        Settle(draft);
        return draft;
    }

    private static bool HasEnded(Draft draft, NodeName node, Incarnation incarnation) =>
        draft.Situation.Membership.Of(node, incarnation, draft.Next.Generation) == OwnerStanding.Ended;

    /// <remarks>Source: rgmanager.md 3.5, "owner node down"; scenarios 30 and 31.</remarks>
    private static void ReleaseEndedOwner(Draft draft, NodeName owner)
    {
        string reason = $"its owner {owner} left, restarted or was fenced";
        Journey? journey = draft.Next.Journey;
        draft.ReleaseOwner();
        if (draft.Next.Receiver is { } receiver)
        {
            AfterSourceEnded(draft, owner, receiver, reason);
            return;
        }

        if (journey is { Intent: Intent.Disable or Intent.Stop })
        {
            AfterStop(draft, owner, reason);
            return;
        }

        draft.Next = draft.Next with
        {
            RetryAt = null,
            StartFailures = draft.Next.State is ServiceState.Started or ServiceState.Migrating ? 0 : draft.Next.StartFailures,
            // What the cluster does by itself begins afresh; what an operator asked for goes on to its answer.
            Journey = journey is null or { RequestIds.IsEmpty: true }
                ? null
                : journey with { Target = Unless(owner, journey.Target), Origin = Unless(owner, journey.Origin) },
        };
        if (draft.Next.IsFrozen)
        {
            draft.Become(ServiceState.Stopped, $"{reason}; the service is frozen: once it is unfrozen, the best node starts it");
            return;
        }

        draft.Become(ServiceState.Stopped, reason);
        draft.SeekPlacement();
    }

    private static NodeName? Unless(NodeName gone, NodeName? node) => node == gone ? null : node;

    private static Decision OnOwnerEnded(Draft draft, ServiceEvent.OwnerEnded ended)
    {
        Settle(draft);
        return draft.Done(draft.IsChanged
            ? draft.Next.Reason
            : $"{ended.Node} ({ended.Incarnation}) is not confirmed down, or does not affect this service");
    }

    /// <remarks>Rule S8: a deadline asks again, with the same epoch; it never replaces an owner.</remarks>
    private static Decision OnDeadline(Draft draft)
    {
        Settle(draft);
        if (draft.IsChanged)
        {
            return draft.Done(draft.Next.Reason);
        }

        if (draft.Next.Pending is not { } pending || !draft.Situation.Timeouts.IsDue(pending, draft.Situation.Now))
        {
            return draft.Done("no deadline is due");
        }

        if (pending.Search is { } search)
        {
            return SearchBeforeStart.OnDeadline(draft, pending, search);
        }

        if (pending.AwaitedDependents is not null)
        {
            return DeferredStop.Expire(draft, pending);
        }

        int attempt = pending.Attempt + 1;
        DateTimeOffset deadline = draft.Situation.Now + draft.Situation.Timeouts.After(pending.Action, attempt);
        // Where the node may no longer be fenced, its failed answer is asked for once more and leads to a hold.
        draft.Next = draft.Next with { Pending = pending with { Attempt = attempt, Deadline = deadline, AwaitsFencing = false } };
        if (attempt >= AttemptAnswered && draft.Situation.Membership.Of(pending.Node, pending.Incarnation) == OwnerStanding.Lost)
        {
            AnswerBeforeFencing(draft, pending.Node);
        }

        if (pending.AwaitsFencing && MayFence(draft, pending.Node, pending.IsFencingRequested))
        {
            if (attempt >= AttemptAnswered && draft.Situation.Membership.Of(pending.Node, pending.Incarnation) == OwnerStanding.Online)
            {
                return StopAgain(draft, pending);
            }

            draft.Fence($"{draft.Next.Name}: could not verify the stop on {pending.Node}");
            return draft.Done(draft.Next.Reason);
        }

        string reason = $"{pending.Node} did not respond in time; retrying (attempt {attempt})";
        if (draft.Next.Pending is { AwaitsDelivery: true } start && draft.Situation.Now - draft.Next.Since >= draft.Situation.Timeouts.Start)
        {
            draft.Next = draft.Next with { Pending = start with { AwaitsDelivery = false } };
            draft.Raise(CatalogueMessage.RelocateRequestNotSent, IdOf(draft, pending.Node));
        }

        draft.Send(reason);
        return draft.Done(reason);
    }

    /// <summary>
    /// The quorum service gives up fencing a node that is online when its devices fail (#1122), and the same request never begins it anew. What
    /// kept the service from stopping may be over by now, so the stop is ordered again. If that fails too, it is a new failure, with an epoch and so
    /// a request to fence of its own: a node that has recovered is not cut off for an old one. The service keeps its owner, because it may still
    /// run there.
    /// </summary>
    private static Decision StopAgain(Draft draft, PendingOperation failed)
    {
        NodeName node = failed.Node;
        string reason =
            $"could not verify the stop on {node}, and {node} is not fenced yet (see quorate fence log {node}); retrying the stop";
        if (draft.Next.Journey is { Intent: Intent.Stop, RequestIds.IsEmpty: false } journey)
        {
            draft.Next = draft.Next with { Journey = journey with { IsOperators = true } };
        }

        draft.AnswerWaiting(ResultCode.FencePending, $"{reason}; once it is fenced, {Afterwards(draft)}");
        draft.Become(draft.Next.State, reason);
        draft.Order(NodeAction.Stop, node, failed.Incarnation, reason);
        return draft.Done(reason);
    }

    /// <summary>Nobody knows how long a person takes: who asked is told what is waited for, and what follows.</summary>
    private static void AnswerBeforeFencing(Draft draft, NodeName node) => draft.AnswerWaiting(
        ResultCode.FencePending,
        $"{node} is lost and not fenced yet (if it is powered off, run: quorate fence ack {node}); after fencing, {Afterwards(draft)}");

    private static string Afterwards(Draft draft) => draft.Next.Journey switch
    {
        { Intent: Intent.Disable } or { Intent: Intent.Stop, KeepsStopped: true } => "it stays stopped",
        // A stop lasts until the next node transition, and fencing is one.
        { Intent: Intent.Stop } => "it starts on another node; disable it if it must not",
        _ => "it is recovered, and you can repeat the command",
    };

    private static bool IsMoving(ServiceRecord service) => service.Journey is { Intent: Intent.Relocate or Intent.Failback };

    private static string IdOf(Draft draft, NodeName node)
    {
        int id = draft.Situation.Configuration.FindNode(node)?.Id ?? draft.Situation.Membership.Nodes.FirstOrDefault(member => member.Name == node)?.Id ?? 0;
        return id.ToString(CultureInfo.InvariantCulture);
    }

    private static Decision OnStatusFailed(Draft draft, ServiceStatusFailed report)
    {
        Settle(draft);
        ServiceRecord service = draft.Next;
        bool isOurs = service is { State: ServiceState.Started, IsFrozen: false, Pending: null }
            && service.Epoch == report.Epoch && service.Owner == report.Node && service.OwnerIncarnation == report.Incarnation;
        if (!isOurs)
        {
            return draft.Done($"the status failure does not apply to the current state (epoch {report.Epoch} on {report.Node}); ignored");
        }

        // Told again at each check, so that it counts as soon as maintenance is over.
        if (draft.Situation.Membership.IsMaintenance)
        {
            return draft.Done($"{report.Resource} failed on {report.Node}{Because(report.Detail)}; in maintenance nothing is recovered");
        }

        // A machine that shuts down takes what its services stand on: no policy is to judge them by that, and they leave it anyway.
        if (draft.Situation.Membership.IsHandingOver(report.Node))
        {
            return draft.Done($"{report.Resource} failed on {report.Node}{Because(report.Detail)}; "
                + "the node is shutting down, so the service moves or stops with it");
        }

        Recover(draft, $"{report.Resource} failed on {report.Node}{Because(report.Detail)}");
        return draft.Done(draft.Next.Reason);
    }

    private static Decision RefuseFull(Draft draft, ServiceEvent.CommandReceived command) =>
        Refuse(draft, command, ResultCode.Again, $"{Journey.RequestsMax} commands are already waiting for this service; try again later");

    private static Decision Refuse(Draft draft, ServiceEvent.CommandReceived command, ResultCode code, string reason)
    {
        if (code == ResultCode.AlreadyRunning)
        {
            // What was asked for holds already: that is no refusal.
            draft.Answer(command.RequestId, code, [reason]);
        }
        else
        {
            draft.Refuse(command.RequestId, code, reason);
        }

        return draft.Done(reason);
    }

    private static string Because(string detail) => detail.Length == 0 ? "" : $": {detail}";
}
