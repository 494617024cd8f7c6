using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Telemetry.Metrics;
using Quorate.Model.Fencing;

namespace Quorate.Scheduler.Service.Store;

/// <summary>Counts the fence device warnings that the status shows.</summary>
internal sealed class FenceGauges(IServiceScopeFactory scopes) : IGaugeSource
{
    public ImmutableArray<MetricDefinition> Gauges => [MetricCatalogue.FenceWarnings];

    public async Task<IReadOnlyList<GaugeValue>> ReadAsync(CancellationToken cancellationToken)
    {
        // SQLite blocks the calling thread, and the caller has other gauges to read.
        await Task.Yield();
        await using AsyncServiceScope scope = scopes.CreateAsyncScope();
        MembershipChanged? membership =
            await scope.ServiceProvider.GetRequiredService<UnitOfWork>().RunAsync(MembershipStore.NewestAsync, cancellationToken);
        IEnumerable<(NodeName, string)> distrusted =
            from node in membership?.Nodes ?? []
            from history in node.FenceDevices ?? []
            where DeviceDistrust.Of(node.Name, history) is not null
            select (node.Name, history.Device);
        int count = (membership?.FenceWarnings ?? []).Where(warning => warning.Device.Length > 0)
            .Select(warning => (warning.Node, warning.Device)).Union(distrusted).Count();
        return [new GaugeValue(MetricCatalogue.FenceWarnings, count)];
    }
}
