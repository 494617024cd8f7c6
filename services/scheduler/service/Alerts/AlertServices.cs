using Quorate.Scheduler.Service.Api;

namespace Quorate.Scheduler.Service.Alerts;

/// <summary>Registers a dispatcher for each configured alert target.</summary>
internal static class AlertServices
{
    public static void AddAlerts(this IServiceCollection services, IConfiguration settings)
    {
        services.AddSingleton<EventAlerts>();
        foreach (AlertTarget target in settings.GetSection("Quorate:Alerts").GetChildren().Select(AlertTarget.Read))
        {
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
