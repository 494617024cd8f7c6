using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Timing;
using Quorate.Quorum.Core;

namespace Quorate.Quorum.Service;

/// <summary>
/// Publishes the membership every ttl, and soon after it has changed: the outbox may be with a replica whose broker connection stalls.
/// It has its own task, because a broker that hangs must not keep a replica from its beat.
/// </summary>
internal sealed class MembershipRepublisher(
    ReplicaTiming timing, ReplicaView view, IBusSender bus, TimeProvider time) : BackgroundService
{
    private MembershipChanged? _due;

    /// <summary>Normally the outbox is first, so that a change arrives after the messages that explain it.</summary>
    private TimeSpan OutboxLead => timing.Current.TickInterval / 2;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RunAsync(stoppingToken);

    public Task RunAsync(CancellationToken stoppingToken) => new PeriodicLoop(time) { PausesFirst = true }
        .RunAsync(token => _due is null ? Task.CompletedTask : bus.TryPublishAsync(_due, token), WaitUntilDueAsync, stoppingToken);

    private async Task WaitUntilDueAsync(CancellationToken cancellation)
    {
        using (time.CreateTimer(Repeat, null, timing.Current.RepublishInterval - OutboxLead, Timeout.InfiniteTimeSpan))
        {
            _due = await view.Announcements.Reader.ReadAsync(cancellation);
        }

        await Task.Delay(OutboxLead, time, cancellation);
    }

    private void Repeat(object? state) => view.Announcements.Writer.TryWrite(view.Membership);
}
