using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Hosting.Telemetry.Metrics;

namespace Quorate.Scheduler.Service.Status;

/// <summary>The freshness metrics. They come from memory, so they remain during a database outage.</summary>
internal sealed class FreshnessGauges(ConfirmationRecorder recorder) : IGaugeSource
{
    public ImmutableArray<MetricDefinition> Gauges => [MetricCatalogue.StatusAge, MetricCatalogue.StatusFreshness];

    public Task<IReadOnlyList<GaugeValue>> ReadAsync(CancellationToken cancellationToken)
    {
        Freshness current = recorder.Freshness;
        List<GaugeValue> values = [.. Enum.GetValues<Freshness>().Select(state =>
            new GaugeValue(MetricCatalogue.StatusFreshness, state == current ? 1 : 0, state.ToString().ToLowerInvariant()))];
        if (recorder.Age is { } age)
        {
            values.Add(new GaugeValue(MetricCatalogue.StatusAge, age.TotalSeconds));
        }
        return Task.FromResult<IReadOnlyList<GaugeValue>>(values);
    }
}
