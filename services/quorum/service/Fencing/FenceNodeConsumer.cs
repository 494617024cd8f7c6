using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Fencing;
using Quorate.Hosting.Telemetry.Tracing;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Service.Configuration;
using Quorate.Quorum.Service.Orders;
using Quorate.Quorum.Service.Store;

namespace Quorate.Quorum.Service.Fencing;

/// <summary>An order to cut a node off; answered by <see cref="CommandAnswered"/> at once, carried out by <see cref="FencingWorker"/>.</summary>
internal sealed class FenceNodeConsumer(
    IQuorumStore store, OrderKeeper orders, ActiveConfiguration configuration, ReplicaView view, ILogger<FenceNodeConsumer> logger)
    : OrderConsumer<FenceNode>(store, logger)
{
    /// <summary>Each replica reads the reason at every tick.</summary>
    private const int ReasonLengthMax = 500;

    protected override Task CarryOutAsync(FenceNode message, IQuorumTransaction work) =>
        orders.CarryOutAsync(work, message, message.Node.Value, async (leases, state) =>
        {
            FenceOrderDecision decision = FenceOrder.Decide(
                message, configuration.Current.FindNode(message.Node), await leases.FindCurrentAsync(message.Node), state);
            if (decision is { IsAccepted: true, Incarnation: { } incarnation })
            {
                await work.Fences.RequestAsync(
                    message.Node, incarnation, message.Reason is { Length: > 0 } reason ? FenceText.Plain(reason, ReasonLengthMax) : "an operator asked for it");
                await leases.TraceAsync(message.Node, incarnation, Traces.Here);
                work.OnCommitted(view.Kick);
            }

            Logger.FenceOrdered(message.Node.Value, message.RequestId, decision.Result.ToString(), decision.Reason);
            return (decision.Result, decision.Reason);
        });
}
