using System.Collections.Immutable;
using Quorate.Contracts.V1;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Telemetry.Metrics;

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
        int count = (membership?.FenceWarnings ?? []).Where(warning => warning.Device.Length > 0)
            .DistinctBy(warning => (warning.Node, warning.Device)).Count();
        return [new GaugeValue(MetricCatalogue.FenceWarnings, count)];
    }
}
