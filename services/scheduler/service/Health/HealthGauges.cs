using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Hosting.Telemetry.Metrics;
using Quorate.Scheduler.Service.Api;

namespace Quorate.Scheduler.Service.Health;

/// <summary>The health of each service and of the members of each clone, as one series for each value.</summary>
internal sealed class HealthGauges(HealthQuery query) : IGaugeSource
{
    /// <summary>Below the second after which a scrape omits a source, so that a hung database is reported as unknown health.</summary>
    private static readonly TimeSpan DatabaseTimeout = TimeSpan.FromMilliseconds(750);

    public ImmutableArray<MetricDefinition> Gauges => [MetricCatalogue.ServiceHealth, MetricCatalogue.CloneMembers];

    public async Task<IReadOnlyList<GaugeValue>> ReadAsync(CancellationToken cancellationToken)
    {
        (ServiceHealth Value, string Label)[] all = [.. Enum.GetValues<ServiceHealth>().Select(value => (value, ApiInput.WordOf(value)))];
        IReadOnlyList<ServiceView> services = await query.ListAsync(DatabaseTimeout);
        return
        [
            .. from service in services
               from health in all
               select new GaugeValue(
                   MetricCatalogue.ServiceHealth, service.Health == health.Value ? 1 : 0, service.Name.Value, health.Label),
            .. from service in services
               where service.CloneName is not null
               group service by (Clone: service.CloneName ?? "", Role: service.CloneRole ?? "") into members
               from health in all
               select new GaugeValue(
                   MetricCatalogue.CloneMembers, members.Count(member => member.Health == health.Value),
                   members.Key.Clone, members.Key.Role, health.Label),
        ];
    }
}
