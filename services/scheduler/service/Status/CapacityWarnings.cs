using Quorate.Contracts.Views;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Core.Diagnostics;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Attributes;
using Quorate.Scheduler.Service.Configuration;

namespace Quorate.Scheduler.Service.Status;

/// <inheritdoc cref="Overcommitment"/>
internal sealed class CapacityWarnings(ConfigurationHolder configuration) : IWarningSource
{
    /// <inheritdoc/>
    public async Task<IEnumerable<WarningView>> ReadAsync(UnitOfWork work, ClusterView cluster, CancellationToken ct) =>
        configuration.Current is { UsesCapacity: true } current
            ? Overcommitment.Of(current, await AttributeStore.ReadAsync(work, ct), cluster.Services) : [];
}
