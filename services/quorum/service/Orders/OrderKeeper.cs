using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Refusals;
using Quorate.Quorum.Core;
using Quorate.Quorum.Service.Store;

namespace Quorate.Quorum.Service.Orders;

/// <summary>Carries out each order about a node or the cluster once and answers it in the same transaction; a copy gets the same answer.</summary>
internal sealed class OrderKeeper(TimeProvider time)
{
    /// <summary>Carries out an order that is new.</summary>
    /// <param name="work">The transaction.</param>
    /// <param name="order">What is asked.</param>
    /// <param name="orderingKey">Among which messages the answer keeps its place.</param>
    /// <param name="carryOut">Called with the cluster's state locked: one order at a time.</param>
    public async Task CarryOutAsync(
        IQuorumTransaction work, ICommand order, string orderingKey,
        Func<ILeaseStore, ArbiterState, Task<(ResultCode Result, string Reason)>> carryOut)
    {
        ArbiterState state = (await work.Leases.ReadStateAsync(forUpdate: true)).State;
        if (await TurnAwayAsync(work, order, orderingKey))
        {
            // A scheduler repeats an order to fence for as long as its service waits: forgotten, it would be a new one.
            await work.Orders.KeepAsync(order.RequestId, time.GetUtcNow());
            return;
        }

        (ResultCode result, string reason) = await carryOut(work.Leases, state);
        (string name, NodeName? node) = OrderName.Of(order);
        CommandAnswered answer =
            CommandAnswers.Of(order.RequestId, result, [reason]) with { Command = name, Node = node, Author = work.Author };
        // A refusal to fence did nothing, and what stood in the way may be gone when it is asked for again: a scheduler does so after a failed stop (S11).
        if (order is not FenceNode || result == ResultCode.Success)
        {
            await work.Orders.AddAsync(answer, OrderContent.Of(order), time.GetUtcNow());
        }

        await work.PublishAsync(answer, orderingKey);
    }

    /// <summary>
    /// Answers an order that is not to be carried out. One whose id is known gets its answer again: a late copy of an old one must not undo a newer
    /// one. One that is new and came too late is refused. To be called with the cluster's state locked, so that no two copies are new at once.
    /// </summary>
    /// <returns>False for one to be carried out; nothing is answered then.</returns>
    public static async Task<bool> TurnAwayAsync(IQuorumTransaction work, ICommand order, string orderingKey)
    {
        if (await work.Orders.FindAsync(order.RequestId) is not { } known)
        {
            bool isTooLate = work.IsExpired;
            if (isTooLate)
            {
                await work.PublishAsync(Refusal.Expired(order, null), orderingKey);
            }

            return isTooLate;
        }

        if (known.Content is { } content && content != OrderContent.Of(order))
        {
            string reason = $"the request id '{order.RequestId}' was used for {content}, and this is {OrderContent.Of(order)}: choose another id";
            CommandAnswered refusal = CommandAnswers.Of(order.RequestId, ResultCode.Invalid, [reason]);
            // While the first one has no answer yet, its askers must not take this for it.
            await work.PublishAsync(known.Answer is null ? refusal with { Operation = "" } : refusal, orderingKey);
        }
        else if (known.Answer is { } answered)
        {
            await work.PublishAsync(answered, orderingKey);
        }

        return true;
    }
}
