using Quorate.Hosting.Telemetry;

namespace Quorate.Scheduler.Service.Alerts;

/// <summary>Reports a target whose settings cannot be used. Only the log has the reason, which can quote a setting.</summary>
internal sealed class InvalidAlertTarget(string name, string reason) : IDegradation
{
    public IReadOnlyList<string> Degradations { get; } = [$"the alert target {name} has invalid settings, and receives no alerts"];

    public void Register(IServiceCollection services) => services.AddSingleton<IDegradation>(this)
        .AddSingleton<IHostedService>(provider => new StartupLog(provider.GetRequiredService<ILogger<InvalidAlertTarget>>(), name, reason));

    private sealed class StartupLog(ILogger logger, string name, string reason) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken)
        {
            logger.AlertTargetInvalid(name, reason);
            return Task.CompletedTask;
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
