using System.Collections.Concurrent;
using Quorate.Contracts;
using Quorate.Executor.Core.Clones;
using Quorate.Executor.Service.Bus;
using Quorate.Executor.Service.Sessions;
using Quorate.Hosting.Timing;

namespace Quorate.Executor.Service.Clones;

/// <summary>Takes this node's notices to all instances on online nodes.</summary>
internal sealed class CloneNotices(AttributeExchange exchange, NoticeQueue queue, IExecutorBus bus, BootClock clock, ILogger logger)
{
    private const long MarginMilliseconds = 10_000;

    private readonly NoticeMessages _messages = new(exchange, queue, bus, clock);
    private readonly NoticeAttributes _attributes = new(exchange, queue);
    private readonly ConcurrentDictionary<string, Task> _unawaited = new();

    public Task RunAsync(Incarnation incarnation, CancellationToken cancellation) => Task.WhenAll(
        Background.RunAsync(() => queue.RunAsync(cancellation)), Background.RunAsync(() => _attributes.RunAsync(cancellation)),
        Background.RunAsync(() => _messages.RunAsync(incarnation, cancellation)));

    public NoticeQueue Queue => queue;

    /// <summary>Has the other instances checked. Afterwards the attributes show their states.</summary>
    public Task CheckOthersAsync(CloneStep step) => SendAsync(step, Notice.Check(step.Id));

    /// <summary>False if an instance did not confirm in time, or the schedulers do not respond.</summary>
    /// <param name="step">The action.</param>
    /// <param name="notice">What the agents are told.</param>
    /// <param name="awaitsOthers">If false, only the next notice waits for the other nodes.</param>
    public async Task<bool> PostAsync(CloneStep step, Notice notice, bool awaitsOthers = true)
    {
        await _unawaited.GetValueOrDefault(step.Id, Task.CompletedTask);
        await queue.DrainAsync(step.Id, step.Cancellation);
        Task<bool> others = SendAsync(step, notice);
        _unawaited[step.Id] = awaitsOthers ? Task.CompletedTask : others.SettleAsync();
        await queue.DeliverAsync(notice, step.Cancellation);
        return !awaitsOthers || await others;
    }

    /// <summary>A peer may first have to finish a check, or an earlier notification.</summary>
    private async Task<bool> SendAsync(CloneStep step, Notice notice)
    {
        CloneTimes times = CloneRuns.TimesOf(step.Run);
        TimeSpan timeout = TimeSpan.FromMilliseconds((2 * Math.Max(times.Notify, times.Monitor)) + MarginMilliseconds);
        bool isConnected = await exchange.FlushAsync(step.Cancellation);
        NodeName[] peers = [.. exchange.View.Peers(step.Id)];
        NodeName[] silent = !isConnected || peers.Length == 0 ? peers
            : await (_messages.Reaches(peers)
                ? _messages.SendAsync(notice, peers, timeout, step.Cancellation)
                : _attributes.SendAsync(notice, timeout, step.Cancellation));
        if (silent.Length > 0)
        {
            logger.NotificationFailed(notice.Name, notice.Id, $"not confirmed by {string.Join(", ", silent)}");
        }

        return isConnected && silent.Length == 0;
    }
}
