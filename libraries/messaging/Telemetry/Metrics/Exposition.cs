using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry.Metrics;

namespace Quorate.Hosting.Telemetry.Metrics;

/// <summary>Renders one host's metrics with OpenTelemetry's Prometheus exporter.</summary>
internal sealed class Exposition : IDisposable
{
    /// <summary>The format is not negotiated: OpenMetrics would change bucket labels from <c>le="1"</c> to <c>le="1.0"</c>.</summary>
    public const string ContentType = "text/plain; version=0.0.4; charset=utf-8";

    /// <summary>The limit for a metric with a service label. Further measurements are summed in one overflow series.</summary>
    public const int SeriesMax = 5_000;

    private const int SeriesPerServiceHealth = 5;

    private readonly ConcurrentDictionary<string, bool> _names = new(StringComparer.Ordinal);
    private readonly Gauges _gauges;
    private readonly MeterProvider _provider;
    private readonly ServiceProvider _noServices = new ServiceCollection().BuildServiceProvider();
    private readonly RequestDelegate _scrape;

    public Exposition(Instruments instruments, Gauges gauges)
    {
        _gauges = gauges;
        _provider = OpenTelemetry.Sdk.CreateMeterProviderBuilder()
            // OTEL_* variables configure the OTLP export only: OTEL_SDK_DISABLED must not remove /metrics.
            .ConfigureServices(static services => services.AddSingleton<IConfiguration>(new ConfigurationBuilder().Build()))
            .AddMeter(Instruments.Name)
            // Other hosts in this process have meters of the same name.
            .AddView(instrument => instrument.Meter == instruments.Meter ? Register(instrument) : MetricStreamConfiguration.Drop)
            .AddPrometheusExporter(static exporter =>
            {
                exporter.ScopeInfoEnabled = false;
                exporter.TargetInfoEnabled = false;
                exporter.ScrapeResponseCacheDurationMilliseconds = 0;
            })
            .Build();
        _scrape = new ApplicationBuilder(_noServices)
            .UseOpenTelemetryPrometheusScrapingEndpoint(_provider, static _ => true, null, null, null).Build();
        instruments.BeginAtZero();
    }

    /// <summary>Gauges that cannot be read within <see cref="GaugeReading.ReadWait"/> are left out.</summary>
    public async Task<string> PageAsync()
    {
        await _gauges.RefreshAsync();
        using MemoryStream page = new();
        DefaultHttpContext context = new() { Response = { Body = page } };
        await _scrape(context);
        return context.Response.StatusCode == StatusCodes.Status200OK
            ? WithEmptyMetrics(Encoding.UTF8.GetString(page.GetBuffer(), 0, (int)page.Length))
            : throw new InvalidOperationException($"the Prometheus exporter failed with status {context.Response.StatusCode}");
    }

    public void Dispose()
    {
        _provider.Dispose();
        _noServices.Dispose();
    }

    /// <summary>Raises the default limit of 2,000 series for the metrics that have a service label.</summary>
    public static MetricStreamConfiguration? LimitOf(Instrument instrument) =>
        instrument.Name == MetricCatalogue.Transitions.Name ? new() { CardinalityLimit = SeriesMax }
        : instrument.Name == MetricCatalogue.ServiceHealth.Name ? new() { CardinalityLimit = SeriesMax * SeriesPerServiceHealth }
        : instrument.Name == MetricCatalogue.CloneMembers.Name ? new() { CardinalityLimit = SeriesMax * SeriesPerServiceHealth }
        : null;

    /// <summary>The exporter omits a metric that has no samples. Its HELP and TYPE lines show that this process provides it.</summary>
    private string WithEmptyMetrics(string page) => page + string.Concat(MetricCatalogue.All
        .Where(metric => _names.ContainsKey(metric.Name) && !page.Contains($"# TYPE {metric.PrometheusName} ", StringComparison.Ordinal))
        .Select(static metric => $"# HELP {metric.PrometheusName} {metric.Help}\n"
            + $"# TYPE {metric.PrometheusName} {metric.Kind.ToString().ToLowerInvariant()}\n"));

    private MetricStreamConfiguration? Register(Instrument instrument)
    {
        _names[instrument.Name] = true;
        return LimitOf(instrument);
    }
}
