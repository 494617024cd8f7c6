using Quorate.Hosting.Settings;
using Quorate.Scheduler.Service.Api;

namespace Quorate.Scheduler.Service.Alerts;

/// <summary>Registers the delivery of alerts.</summary>
internal static class AlertServices
{
    public static void AddAlerts(this IServiceCollection services)
    {
        services.AddSingleton<EventAlerts>().AddSingleton<AlertsApi>().AddHostedService<DatabaseOutageWatch>();
        services.AddSingleton<AlertTargets>().AddHostedService(static provider => provider.GetRequiredService<AlertTargets>());
        services.AddSingleton<AlertWarnings>();
        services.AddSingleton<IWarningSource>(static provider => provider.GetRequiredService<AlertWarnings>());
    }

    public static void AddAlertTargets(this IServiceCollection services, IConfiguration settings)
    {
        foreach (IConfigurationSection section in settings.GetSection("Quorate:Alerts").GetChildren())
        {
            try
            {
                services.AddSingleton(AlertTarget.Read(section));
            }
            catch (SettingsException failure)
            {
                // All schedulers usually have the same settings, and no service is recovered without one.
                new InvalidAlertTarget(section.Key, failure.Message).Register(services);
            }
        }
    }
}
