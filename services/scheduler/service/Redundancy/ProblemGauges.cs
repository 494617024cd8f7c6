using System.Collections.Immutable;
using Quorate.Hosting.Telemetry.Metrics;
using Quorate.Scheduler.Core.Redundancy;

namespace Quorate.Scheduler.Service.Redundancy;

/// <summary>One series for each problem. They come from memory, so they remain during a database outage.</summary>
internal sealed class ProblemGauges(RedundancyMonitor monitor) : IGaugeSource
{
    public ImmutableArray<MetricDefinition> Gauges => [MetricCatalogue.ServerProblem];

    public Task<IReadOnlyList<GaugeValue>> ReadAsync(CancellationToken cancellationToken) => Task.FromResult<IReadOnlyList<GaugeValue>>(
    [
        .. monitor.Current.All().DistinctBy(Problems.KeyOf)
            .Select(problem => new GaugeValue(MetricCatalogue.ServerProblem, 1, problem.Server ?? "", problem.Kind, problem.Severity)),
    ]);
}
