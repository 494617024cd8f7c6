using Quorate.Contracts.Views;
using Quorate.Hosting.Outbox;

namespace Quorate.Scheduler.Service.Api;

/// <summary>Contributes to <see cref="ClusterView.Warnings"/>. Register implementations as singletons.</summary>
internal interface IWarningSource
{
    /// <summary>The current warnings, read in the transaction that produced <paramref name="cluster"/>.</summary>
    Task<IEnumerable<WarningView>> ReadAsync(UnitOfWork work, ClusterView cluster, CancellationToken ct);
}
