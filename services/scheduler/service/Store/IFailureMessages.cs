using Quorate.Contracts;
using Quorate.Contracts.Catalogue;

namespace Quorate.Scheduler.Service.Store;

/// <summary>Raises numbered messages outside a transaction. Publishing waits for the broker, so callers hold no lock.</summary>
internal interface IFailureMessages
{
    Task RaiseAsync(RowMoment moment, RowStep step, ServiceName service, Exception failure, CancellationToken ct);

    Task RaiseAsync(CatalogueMessage message, ServiceName? service, string error, CancellationToken ct);
}
