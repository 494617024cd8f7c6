using System.Collections.Immutable;
using Quorate.Contracts.Views;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Timing;
using Quorate.Scheduler.Service.Events;

namespace Quorate.Scheduler.Service.Alerts;

/// <summary>Keeps a channel running for each target. The channels remain while the database is unavailable.</summary>
internal sealed class AlertTargets(
    IEnumerable<AlertTarget> fromSettings, UnitOfWorkFactory units, EventBell bell, IServiceProvider services, TimeProvider time,
    ILogger<AlertTargets> logger) : BackgroundService
{
    /// <summary>A change of a target is an event. This covers a lost notification.</summary>
    private static readonly TimeSpan IdleInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan PauseMin = TimeSpan.FromSeconds(2);

    private ImmutableList<AlertChannel> _channels = [];
    private Task? _nextEvent;

    public IReadOnlyList<AlertTarget> Current => [.. Volatile.Read(ref _channels).Select(channel => channel.Target)];

    /// <summary>A target of the settings hides a stored one of its name.</summary>
    public async Task<AlertTarget[]> ReadAsync(CancellationToken ct) =>
        [.. fromSettings.UnionBy(await units.Create().RunAsync(AlertTargetStore.ReadAsync, ct), target => target.Name)];

    public void SendFromMemory(AlertView alert) =>
        Volatile.Read(ref _channels).FindAll(channel => channel.Target.Accepts(alert)).ForEach(channel => channel.Add(alert));

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await UseAsync([.. fromSettings]);
        await new PeriodicLoop("Reading the alert targets", time, logger)
        {
            IsOutage = static _ => true, // No failure of alerting may stop the scheduler.
            LogFailure = AlertLog.AlertTargetsNotRead,
        }.RunAsync(FollowAsync, PauseAsync, stoppingToken);
        await UseAsync([]);
    }

    private async Task FollowAsync(CancellationToken ct)
    {
        Task nextEvent = bell.Next;
        _nextEvent = null;
        await UseAsync(await ReadAsync(ct));
        _nextEvent = nextEvent;
    }

    private async Task PauseAsync(CancellationToken ct)
    {
        await Task.Delay(PauseMin, time, ct);
        await (_nextEvent is { } next ? bell.WaitAsync(next, IdleInterval, ct) : Task.CompletedTask);
    }

    private async Task UseAsync(AlertTarget[] wanted)
    {
        foreach (AlertChannel ended in _channels.FindAll(channel => !wanted.Contains(channel.Target)))
        {
            Volatile.Write(ref _channels, _channels.Remove(ended));
            await ended.DisposeAsync();
        }

        AlertChannel[] added = [.. wanted.Except(Current).Select(target => new AlertChannel(target, services, time, logger))];
        Volatile.Write(ref _channels, _channels.AddRange(added));
    }
}
