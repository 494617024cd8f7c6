using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Outbox;
using Quorate.Quorum.Service.Store;

namespace Quorate.Quorum.Service.Orders;

/// <summary>Consumes a command about a node or the cluster: refuses a malformed one, and carries out the others.</summary>
internal abstract class OrderConsumer<T>(IQuorumStore store, ILogger logger) : InboxConsumer<T> where T : class, ICommand
{
    protected ILogger Logger => logger;

    public sealed override Task HandleAsync(T message, Delivery delivery, UnitOfWork work, CancellationToken cancellationToken) =>
        HandleAsync(message, delivery, store.Join(work));

    public async Task HandleAsync(T message, Delivery delivery, IQuorumTransaction work)
    {
        if (await CommandAnswers.RefuseAsync(work, message) is { } fault)
        {
            logger.OrderUnusable(delivery.MessageId, fault);
            return;
        }

        if (!await IsLeftToSchedulerAsync(message, delivery, work))
        {
            await CarryOutAsync(message, work);
        }
    }

    /// <summary>If true, nothing is done now. The sender still gets the result of a later command with the same request id.</summary>
    protected virtual Task<bool> IsLeftToSchedulerAsync(T message, Delivery delivery, IQuorumTransaction work) => Task.FromResult(false);

    protected abstract Task CarryOutAsync(T message, IQuorumTransaction work);
}
