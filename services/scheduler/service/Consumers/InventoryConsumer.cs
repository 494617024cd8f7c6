using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Database;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Service.Attributes;
using Quorate.Scheduler.Service.Diagnostics;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Consumers;

/// <summary>Runs <see cref="InventoryComparison"/> for each inventory from the bus.</summary>
internal sealed class InventoryConsumer(
    NodeInspections inspections, AttributeHub attributes,
    UnitOfWork unit, SqlSchedulerStore store, InventoryComparison comparison, ILogger<InventoryConsumer> logger)
    : IMessageHandler<NodeInventory>
{
    public async Task HandleAsync(NodeInventory message, Delivery delivery, CancellationToken cancellationToken)
    {
        await attributes.ReceiveAsync(message, cancellationToken);
        await inspections.ReceiveAsync(message, cancellationToken);
        if (message is { Inspection: not null } or { Attributes.IsAdditional: true })
        {
            return;
        }

        unit.MessageType = nameof(NodeInventory);
        try
        {
            await unit.RunAsync((work, token) => comparison.CompareAsync(store.Join(work, token), message), cancellationToken);
        }
        catch (DatabaseForgetsException failure)
        {
            // Dropped, not held: it is said again, and the membership that decisions wait for comes through the same queue.
            logger.InventoryDropped(message.Node, failure.Message);
        }
    }
}
