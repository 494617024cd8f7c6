using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Timing;
using Quorate.Quorum.Core;

namespace Quorate.Quorum.Service;

/// <summary>
/// Publishes the membership soon after it has changed: the outbox may be with a replica whose broker connection stalls. It is repeated
/// every ttl at first and while a node is lost, and then rarely, because a scheduler that lacks it asks for it.
/// It has its own task, because a broker that hangs must not keep a replica from its beat.
/// </summary>
internal sealed class MembershipRepublisher(
    ReplicaTiming timing, ReplicaView view, IBusSender bus, TimeProvider time) : BackgroundService
{
    private static readonly TimeSpan CalmInterval = TimeSpan.FromSeconds(30);

    private MembershipChanged? _due;

    /// <summary>The generation that has been published without a failure since a timestamp.</summary>
    private (long Generation, long Since)? _repeated;

    private bool IsCalm => _repeated is { } repeated && time.GetElapsedTime(repeated.Since) >= CalmInterval
        && _due?.Nodes.All(node => node.State != NodeState.Lost) == true;

    /// <summary>Normally the outbox is first, so that a change arrives after the messages that explain it.</summary>
    private TimeSpan OutboxLead => timing.Current.TickInterval / 2;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RunAsync(stoppingToken);

    public Task RunAsync(CancellationToken stoppingToken) =>
        new PeriodicLoop(time) { PausesFirst = true }.RunAsync(PublishAsync, WaitUntilDueAsync, stoppingToken);

    private async Task PublishAsync(CancellationToken cancellation) =>
        _repeated = _due is null || !await bus.TryPublishAsync(_due, cancellation) ? null
            : _repeated?.Generation == _due.Generation ? _repeated : (_due.Generation, time.GetTimestamp());

    private async Task WaitUntilDueAsync(CancellationToken cancellation)
    {
        TimeSpan interval = timing.Current.RepublishInterval;
        interval = IsCalm && interval < CalmInterval ? CalmInterval : interval;
        using (time.CreateTimer(Repeat, null, interval - OutboxLead, Timeout.InfiniteTimeSpan))
        {
            _due = await view.Announcements.Reader.ReadAsync(cancellation);
        }

        await Task.Delay(OutboxLead, time, cancellation);
    }

    private void Repeat(object? state) => view.Announcements.Writer.TryWrite(view.Membership);
}
