using Quorate.Hosting.Bus;
using Quorate.Quorum.Core;

namespace Quorate.Quorum.Service;

/// <summary>
/// Says again every ttl what was said before: the membership, for whoever missed it.
/// A task of its own, since a broker that hangs must not keep a replica from its beat.
/// </summary>
internal sealed class MembershipRepublisher(
    QuorumTiming timing, ReplicaView view, IBusSender bus, TimeProvider time) : BackgroundService
{
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RunAsync(stoppingToken);

    public async Task RunAsync(CancellationToken stoppingToken)
    {
        try
        {
            while (true)
            {
                TimeSpan pause = timing.TickInterval;
                if (view.Membership is { } membership)
                {
                    pause = timing.RepublishInterval;
                    await bus.TryPublishAsync(membership, stoppingToken);
                }

                await Task.Delay(pause, time, stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // Stopping.
        }
    }
}
