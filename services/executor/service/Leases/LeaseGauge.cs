using System.Collections.Immutable;
using Quorate.Executor.Core.Leases;
using Quorate.Executor.Service.Sessions;
using Quorate.Hosting.Telemetry.Metrics;
using Quorate.Hosting.Timing;

namespace Quorate.Executor.Service.Leases;

/// <summary>What is left of this node's lease, by the clock that the guard ends it by; none before the first grant and after its end.</summary>
internal sealed class LeaseGauge(ExecutorSettings settings, ExecutorLoop loop) : IGaugeSource
{
    private const double MillisecondsInSecond = 1000;

    public ImmutableArray<MetricDefinition> Gauges =>
        [MetricCatalogue.LeaseMargin, MetricCatalogue.Failsafe, MetricCatalogue.FailsafeReplicas];

    public Task<IReadOnlyList<GaugeValue>> ReadAsync(CancellationToken cancellationToken) => Task.FromResult<IReadOnlyList<GaugeValue>>(
        loop.Current?.Lease is { HasEnded: false, DeadlineMilliseconds: { } deadline } lease
            ? [
                new GaugeValue(
                    MetricCatalogue.LeaseMargin, (deadline - BootClock.Kernel.Now) / MillisecondsInSecond, settings.Node.Value),
                new GaugeValue(MetricCatalogue.Failsafe, lease.IsInFailsafeAt(BootClock.Kernel.Now) ? 1 : 0),
                new GaugeValue(MetricCatalogue.FailsafeReplicas, ReplicasOf(lease.Failsafe.Promise), settings.Node.Value),
            ]
            : []);

    private static int ReplicasOf(FailsafePromise? promise) =>
        promise is null ? 0 : Math.Min(promise.Current.Ids.Length, promise.Previous.Ids.Length);
}
