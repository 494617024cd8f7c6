using Quorate.Hosting.Settings;
using Quorate.Scheduler.Service.Api;

namespace Quorate.Scheduler.Service.Alerts;

/// <summary>Registers a dispatcher for each configured alert target.</summary>
internal static class AlertServices
{
    public static void AddAlerts(this IServiceCollection services, IConfiguration settings)
    {
        services.AddSingleton<EventAlerts>();
        foreach (IConfigurationSection section in settings.GetSection("Quorate:Alerts").GetChildren())
        {
            AlertTarget target;
            try
            {
                target = AlertTarget.Read(section);
            }
            catch (SettingsException failure)
            {
                // All schedulers usually have the same settings, and no service is recovered without one.
                new InvalidAlertTarget(section.Key, failure.Message).Register(services);
                continue;
            }

            foreach (AlertFeed feed in AlertFeed.Of(target.Name))
            {
                services.AddSingleton<IHostedService>(
                    provider => ActivatorUtilities.CreateInstance<AlertDispatcher>(provider, target, feed));
            }

            services.AddSingleton<IHostedService>(provider => ActivatorUtilities.CreateInstance<DatabaseOutageAlerts>(provider, target));
            services.AddSingleton<IWarningSource>(provider => new AlertWarnings(target.Name, provider.GetRequiredService<TimeProvider>()));
        }
    }
}
