using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Hosting.Telemetry.Metrics;
using Quorate.Scheduler.Service.Api;

namespace Quorate.Scheduler.Service.Health;

/// <summary>The health of each service, as one series for each value.</summary>
internal sealed class HealthGauges(HealthQuery query) : IGaugeSource
{
    /// <summary>Below the second after which a scrape omits a source, so that a hung database is reported as unknown health.</summary>
    private static readonly TimeSpan DatabaseTimeout = TimeSpan.FromMilliseconds(750);

    public ImmutableArray<MetricDefinition> Gauges => [MetricCatalogue.ServiceHealth];

    public async Task<IReadOnlyList<GaugeValue>> ReadAsync(CancellationToken cancellationToken)
    {
        (ServiceHealth Value, string Label)[] all = [.. Enum.GetValues<ServiceHealth>().Select(value => (value, ApiInput.WordOf(value)))];
        return
        [
            .. from service in await query.ListAsync(DatabaseTimeout)
               from health in all
               select new GaugeValue(
                   MetricCatalogue.ServiceHealth, service.Health == health.Value ? 1 : 0, service.Name.Value, health.Label),
        ];
    }
}
