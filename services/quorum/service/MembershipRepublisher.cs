using Quorate.Hosting.Bus;
using Quorate.Quorum.Core;

namespace Quorate.Quorum.Service;

/// <summary>
/// Publishes the membership every ttl, and soon after it has changed: the outbox may be with a replica whose broker connection stalls.
/// It has its own task, because a broker that hangs must not keep a replica from its beat.
/// </summary>
internal sealed class MembershipRepublisher(
    QuorumTiming timing, ReplicaView view, IBusSender bus, TimeProvider time) : BackgroundService
{
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RunAsync(stoppingToken);

    public async Task RunAsync(CancellationToken stoppingToken)
    {
        try
        {
            (long Generation, long At)? last = null;
            while (true)
            {
                if (view.Membership is { } membership
                    && (last?.Generation != membership.Generation || time.GetElapsedTime(last.Value.At) >= timing.RepublishInterval))
                {
                    last = (membership.Generation, time.GetTimestamp());
                    await bus.TryPublishAsync(membership, stoppingToken);
                }

                await Task.Delay(timing.TickInterval, time, stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // Stopping.
        }
    }
}
