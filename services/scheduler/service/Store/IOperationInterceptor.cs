using Quorate.Contracts.V1;
using Quorate.Hosting.Outbox;

namespace Quorate.Scheduler.Service.Store;

/// <summary>Lets the test host alter the operations sent to nodes. The shipped programs contain no implementation.</summary>
internal interface IOperationInterceptor
{
    /// <summary>Called before an operation enters the outbox. Returns true to suppress the operation.</summary>
    Task<bool> ReplacesAsync(UnitOfWork uow, OperateService order, CancellationToken ct);
}
