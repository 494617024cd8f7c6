using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Outbox;
using Quorate.Quorum.Core.Maintenance;
using Quorate.Quorum.Service.Orders;
using Quorate.Quorum.Service.Store;

namespace Quorate.Quorum.Service.Maintenance;

/// <summary>Switches maintenance on or off; answered once the nodes have confirmed (<see cref="MaintenanceAnswers"/>).</summary>
internal sealed class SetMaintenanceConsumer(
    IQuorumStore quorum, ReplicaView view, TimeProvider time, ILogger<SetMaintenanceConsumer> logger)
    : InboxConsumer<SetMaintenance>
{
    public override async Task HandleAsync(SetMaintenance message, Delivery delivery, UnitOfWork work, CancellationToken cancellationToken)
    {
        IQuorumTransaction transaction = quorum.Join(work);
        if (await CommandAnswers.RefuseAsync(transaction, message) is { } fault)
        {
            logger.OrderUnusable(delivery.MessageId, fault);
            return;
        }

        ILeaseStore leases = transaction.Leases;
        MaintenanceStore store = new(work.Connection, work.Transaction);
        // One switch at a time, and each request once: a late copy of an old one must not switch back.
        _ = await leases.ReadStateAsync(forUpdate: true);
        if (await OrderKeeper.TurnAwayAsync(transaction, message, CommandAnswers.ClusterKey))
        {
            return;
        }

        await store.SwitchAsync(message.IsOn);
        long change = (await leases.ReadStateAsync()).State.MaintenanceChange;
        await store.AddAsync(new MaintenanceRequest(message.RequestId, message.IsOn, change, time.GetUtcNow()) { Author = delivery.User });
        work.OnCommitted(view.Kick);
        logger.MaintenanceOrdered(message.IsOn ? "on" : "off", message.RequestId);
    }
}
