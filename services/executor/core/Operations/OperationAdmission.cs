using System.Globalization;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Leases;

namespace Quorate.Executor.Core.Operations;

/// <summary>Decides what an executor does with an order (rule S8).</summary>
public static class OperationAdmission
{
    /// <summary>Digits of a SHA-256 in hexadecimal.</summary>
    private const int DigestLength = 64;

    /// <summary>Decides about one order.</summary>
    /// <param name="newest">The newest operation taken for the service by this incarnation; null when there is none.</param>
    /// <param name="order">What arrived.</param>
    /// <param name="node">This node.</param>
    /// <param name="incarnation">This node's present incarnation.</param>
    /// <param name="lease">Its permission to run.</param>
    /// <param name="now">Milliseconds of CLOCK_BOOTTIME.</param>
    /// <param name="mayWait">True while a start may still wait for the first lease, or for the renewal of a held one.</param>
    public static Admission Decide(
        TakenOperation? newest, OperateService order, NodeName node, Incarnation incarnation, LeaseState lease, long now, bool mayWait = false)
    {
        if (order.Node != node)
        {
            return new Admission.Refuse(TakesEpoch: false, $"this is node {node}, the operation is for {order.Node}");
        }

        if (order.Incarnation != incarnation)
        {
            return new Admission.Refuse(TakesEpoch: false, $"this is incarnation {incarnation}, the operation is for {order.Incarnation}");
        }

        if (newest is not null && order.Epoch == newest.Order.Epoch)
        {
            return SameEpoch(newest, order);
        }

        if (newest is not null && order.Epoch < newest.Order.Epoch)
        {
            return new Admission.Refuse(TakesEpoch: false,
                Text($"epoch {order.Epoch} is not above {newest.Order.Epoch}, the last one accepted"));
        }

        return NewEpoch(order, lease, now, mayWait);
    }

    /// <summary>The problem that forbids an otherwise admitted operation; null if there is none.</summary>
    /// <remarks>The scheduler may not know the problem yet.</remarks>
    public static NodeProblem? FindBlocking(TakenOperation? newest, OperateService order, IReadOnlyList<NodeProblem>? problems) =>
        StartsService(newest, order) ? problems?.FirstOrDefault(problem => problem.BlocksStarts) : null;

    /// <summary>True if the operation brings a service to this node. After a migration, the guest runs before its start.</summary>
    public static bool StartsService(TakenOperation? newest, OperateService order) => order.Action == NodeAction.Receive
        || (order.Action == NodeAction.Start
            && newest is not { Order.Action: NodeAction.Receive, Answer.Outcome: OperationOutcome.Succeeded });

    private static Admission SameEpoch(TakenOperation newest, OperateService order)
    {
        if (order.Action != newest.Order.Action)
        {
            return new Admission.Refuse(TakesEpoch: false, Text($"epoch {order.Epoch} was used for another action, {newest.Order.Action}"));
        }

        return newest.Answer is { } answer
            ? new Admission.Repeat(answer, "this operation has already finished")
            : new Admission.Busy("this operation is in progress");
    }

    private static Admission NewEpoch(OperateService order, LeaseState lease, long now, bool mayWait)
    {
        if (order.Action is NodeAction.Stop or NodeAction.Probe or NodeAction.Convalesce or NodeAction.Condstop)
        {
            return new Admission.Run(order.Reason);
        }

        if (mayWait && !lease.IsAdmitted)
        {
            return new Admission.Wait("no lease was granted yet");
        }

        if (mayWait && lease.IsHeld && !lease.IsValidAt(now))
        {
            // After a database outage, the scheduler's command can arrive before the next grant.
            return new Admission.Wait("its lease has not been renewed yet");
        }

        if (!lease.IsValidAt(now))
        {
            string why = lease.IsAdmitted ? "its lease has run out" : "no lease was granted yet";
            return new Admission.Refuse(TakesEpoch: true, $"this node may not run services: {why}");
        }

        if (!lease.PermitsStartAt(now))
        {
            // A refusal would count as a failed start and move the service, although the next heartbeat usually brings a grant.
            return mayWait ? new Admission.Wait("failsafe permits no start")
                : new Admission.Ignore("failsafe permits no start; the scheduler repeats the operation after the lease is renewed");
        }

        if (order.Generation > 0 && order.Generation < lease.GrantedGeneration)
        {
            return new Admission.Ignore(
                Text($"generation {order.Generation} predates the quorum formed in {lease.GrantedGeneration}; resent if still needed"));
        }

        return order.ConfigurationDigest.Length == DigestLength && order.ConfigurationDigest.All(char.IsAsciiHexDigitLower)
            ? new Admission.Run(order.Reason)
            : new Admission.Refuse(TakesEpoch: true, "the operation has no configuration digest (64 lower-case hexadecimal digits)");
    }

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
