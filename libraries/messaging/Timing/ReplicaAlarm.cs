using Microsoft.Extensions.Hosting;
using Quorate.Hosting.Settings;

namespace Quorate.Hosting.Timing;

/// <summary>Follows the alarm of the first replica in <c>Quorate:QuorumUrls</c>, which on a server is the local one.</summary>
internal sealed class ReplicaAlarm(Alarm alarm, QuorateOptions options) : BackgroundService
{
    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        options.QuorumAddresses().FirstOrDefault(address => address != options.WitnessAddress()) is { } replica
            ? AlarmFollower.RunAsync(alarm, replica, stoppingToken) : Task.CompletedTask;
}
