using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Sagas;
using Quorate.Scheduler.Service.Sagas;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Consumers;

/// <summary>Runs <see cref="ServiceTransitions.TryRecordAsync"/> for a burst of results, such as follows the loss of a node.</summary>
internal sealed class ResultBatchConsumer(SqlSchedulerStore store, ServiceTransitions transitions) : IBatchConsumer<OperationEnded>
{
    public async Task ConsumeAsync(UnitOfWork work, IReadOnlyList<OperationEnded> messages, CancellationToken cancellationToken)
    {
        if (!await transitions.TryRecordAsync(store.Join(work, cancellationToken), messages))
        {
            throw new SagaConflictException("the row of a service is locked, missing or unreadable");
        }
    }
}
