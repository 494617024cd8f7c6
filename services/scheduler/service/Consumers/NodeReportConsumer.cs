using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Database;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Service.Attributes;
using Quorate.Scheduler.Service.Diagnostics;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Consumers;

/// <summary>Passes the inventory of a node, and each of its other reports, to the type that handles it.</summary>
internal sealed class NodeReportConsumer(
    NodeInspections inspections, AttributeHub attributes, UnitOfWork unit, SqlSchedulerStore store, ReportedEvents events,
    ILogger<NodeReportConsumer> logger) : IMessageHandler<object>
{
    public async Task HandleAsync(object message, Delivery delivery, CancellationToken cancellationToken)
    {
        object[] reports = [.. Carriers.Unwrap(message)];
        foreach (object report in reports)
        {
            await (report switch
            {
                AttributesReported changes => attributes.ReceiveAsync(changes, cancellationToken),
                NodeInspected response => inspections.ReceiveAsync(response, cancellationToken),
                NodeInventory inventory => inspections.ReceiveAsync(inventory, cancellationToken),
                _ => Task.CompletedTask,
            });
        }

        if (ReportedEvents.SenderOf(reports[^1]) is not { } node)
        {
            return;
        }

        unit.MessageType = message.GetType().Name;
        try
        {
            await unit.RunAsync((work, token) => events.RaiseAsync(store.Join(work, token), reports), cancellationToken);
        }
        catch (DatabaseForgetsException failure)
        {
            // Dropped, because the node repeats it, and the membership that decisions wait for comes through the same queue.
            logger.InventoryDropped(node, failure.Message);
        }
    }
}
