using Quorate.Contracts.V1;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Restraints;
using Quorate.Quorum.Service.Orders;
using Quorate.Quorum.Service.Store;

namespace Quorate.Quorum.Service.Restraints;

/// <summary>Carries out one order about the lock or about a node out of use.</summary>
internal sealed class RestraintKeeper(OrderKeeper orders, ReplicaView view, ILogger<RestraintKeeper> logger)
{
    /// <param name="work">The transaction.</param>
    /// <param name="order">What is asked.</param>
    /// <param name="decide">From where the cluster stands to where it shall stand.</param>
    public Task ApplyAsync(IQuorumTransaction work, ICommand order, Func<ArbiterState, RestraintDecision> decide) =>
        orders.CarryOutAsync(work, order, CommandAnswers.ClusterKey, async (leases, state) =>
        {
            RestraintDecision decision = decide(state);
            if (!ReferenceEquals(decision.Next, state))
            {
                await leases.RestrainAsync(decision.Next);
                work.OnCommitted(view.Kick);
            }

            logger.RestraintOrdered(order.RequestId, decision.Result.ToString(), decision.Reason);
            return (decision.Result, decision.Reason);
        });
}
