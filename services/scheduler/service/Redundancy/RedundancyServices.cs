using Quorate.Hosting.Telemetry.Metrics;

namespace Quorate.Scheduler.Service.Redundancy;

/// <summary>Registers the monitoring of the control plane's redundancy.</summary>
internal static class RedundancyServices
{
    public static void AddRedundancy(this IServiceCollection services)
    {
        services.AddSingleton<ReportFile>();
        services.AddSingleton<ControlPlaneChecks>();
        services.AddSingleton<ProblemStore>();
        services.AddSingleton<RedundancyMonitor>();
        services.AddSingleton<IGaugeSource, ProblemGauges>();
        services.AddHostedService(static provider => provider.GetRequiredService<RedundancyMonitor>());
    }
}
