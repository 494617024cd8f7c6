using System.Collections.Immutable;
using Quorate.Contracts.V1;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Telemetry.Metrics;

namespace Quorate.Scheduler.Service.Store;

/// <summary>One series for each node of the membership.</summary>
internal sealed class FlappingGauges(UnitOfWorkFactory units) : IGaugeSource
{
    public ImmutableArray<MetricDefinition> Gauges => [MetricCatalogue.NodeFlapping];

    public async Task<IReadOnlyList<GaugeValue>> ReadAsync(CancellationToken cancellationToken)
    {
        // SQLite blocks the calling thread, and the caller has other gauges to read.
        await Task.Yield();
        MembershipChanged? membership = await units.Create().RunAsync(MembershipStore.NewestAsync, cancellationToken);
        return [.. from node in membership?.Nodes ?? []
                   select new GaugeValue(MetricCatalogue.NodeFlapping, node.IsFlapping ? 1 : 0, node.Name.Value)];
    }
}
