using Quorate.Contracts.V1;
using Quorate.Model.Fencing;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Service.Fencing;
using Quorate.Quorum.Service.Orders;
using Quorate.Quorum.Service.Store;

namespace Quorate.Quorum.Service;

/// <summary>An operator's word that a lost node runs nothing; answered by <see cref="CommandAnswered"/>.</summary>
internal sealed class AcknowledgeFenceConsumer(
    IQuorumStore store, OrderKeeper orders, ReplicaView view, TimeProvider time, ILogger<AcknowledgeFenceConsumer> logger)
    : OrderConsumer<AcknowledgeFence>(store, logger)
{
    protected override Task CarryOutAsync(AcknowledgeFence message, IQuorumTransaction work) =>
        orders.CarryOutAsync(work, message, message.Node.Value, async (leases, state) =>
        {
            LeaseRow? current = await leases.FindCurrentAsync(message.Node);
            LeaseRow? named = message.Incarnation is { } incarnation ? await leases.FindAsync(message.Node, incarnation) : null;
            AcknowledgementDecision decision = Acknowledgement.Decide(message, named, current, state, time.GetUtcNow());
            // The row was read under its lock and cannot have changed since.
            if (decision is AcknowledgementDecision.Accept accept && current is not null
                && await leases.ChangeStateAsync(current, accept.Row))
            {
                MemberNode? member = view.Membership?.Nodes.FirstOrDefault(each => each.Name == message.Node);
                if (AcknowledgementRisk.Of(member, time.GetUtcNow()) is { } risk)
                {
                    decision = accept with { Reason = $"{accept.Reason}. Warning: {risk}" };
                    await OffReportReview.OpenAsync(
                        work, new(message.Node, 0, 0), current, [""], OffOccasion.Acknowledgement, time.GetUtcNow());
                }

                view.Kick();
            }

            Logger.FenceAcknowledged(message.Node.Value, message.RequestId, decision.Result.ToString(), decision.Reason);
            return (decision.Result, decision.Reason);
        });
}
