using System.Collections.Concurrent;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Clones;
using Quorate.Executor.Service.Guard;
using Quorate.Executor.Service.Sessions;
using Quorate.Hosting.Timing;

namespace Quorate.Executor.Service.Clones;

/// <summary>Passes notices to this node's agents, in order for each resource.</summary>
internal sealed class NoticeQueue(AttributeExchange exchange, LocalInstances instances, BootClock clock, ILogger logger)
{
    private const long QuietMilliseconds = 2_500;
    private const long QuietWaitMaxMilliseconds = 10_000;

    private readonly ConcurrentDictionary<string, long> _switchingUntil = new();
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Task> _newest = [];
    private LocalAttributes _seen = exchange.View;

    /// <summary>Holds a periodic check back while a promotion is near, whose actions would have to wait for it.</summary>
    public async Task AwaitQuietAsync(string id, CancellationToken cancellation)
    {
        long limit = clock.Now + QuietWaitMaxMilliseconds;
        while (clock.Until(Math.Min(limit, _switchingUntil.GetValueOrDefault(id))) is var left && left > TimeSpan.Zero)
        {
            await clock.DelayAsync(left, cancellation);
        }
    }

    /// <summary>Notifies the agents of the instances that have ended with their nodes.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        while (true)
        {
            Task changed = exchange.Changed;
            lock (_gate)
            {
                AddLosses(cancellation);
            }

            await changed.WaitAsync(cancellation);
        }
    }

    /// <summary>Completes when the agent has had this notice and all earlier ones. As in Pacemaker, a failed one fails nothing.</summary>
    public Task DeliverAsync(Notice notice, CancellationToken cancellation)
    {
        lock (_gate)
        {
            AddLosses(cancellation);
            Add(notice, cancellation);
            return _newest[notice.Id];
        }
    }

    /// <summary>Completes when the agent has had all notices so far.</summary>
    public Task DrainAsync(string id, CancellationToken cancellation)
    {
        lock (_gate)
        {
            AddLosses(cancellation);
            return _newest.GetValueOrDefault(id, Task.CompletedTask);
        }
    }

    private void AddLosses(CancellationToken cancellation)
    {
        (LocalAttributes before, _seen) = (_seen, exchange.View);
        foreach (Notice notice in before.Snapshot?.Generation == _seen.Snapshot?.Generation ? [] : CloneChange.OfLosses(before, _seen))
        {
            Add(notice, cancellation);
        }
    }

    private void Add(Notice notice, CancellationToken cancellation)
    {
        if (notice.Name is "pre-demote" or "post-demote" or "pre-promote")
        {
            _switchingUntil[notice.Id] = clock.Now + QuietMilliseconds;
        }

        Task earlier = _newest.GetValueOrDefault(notice.Id, Task.CompletedTask);
        _newest[notice.Id] = Background.RunAsync(async () =>
        {
            await earlier;
            await NotifyAsync(notice, cancellation).SettleAsync();
        });
    }

    private async Task NotifyAsync(Notice notice, CancellationToken cancellation)
    {
        string? state = exchange.View.StateOf(exchange.View.Node, notice.Id);
        if (state is null || (state == InstanceStates.Starting && !notice.IsForStarting)
            || instances.Find(notice.Id, cancellation) is not { } step)
        {
            return;
        }

        try
        {
            AgentInvocation run = CloneRuns.With(CloneRuns.As(step.Run, CloneRuns.Notify), notice.Variables);
            if (notice.IsCheck)
            {
                await CheckAsync(step, state);
            }
            else if (step.InClone.Notifies
                && await instances.RunAsync(step, run) is { IsSuccess: false, ExitCode: not (int)OcfExitCode.Unimplemented } result)
            {
                logger.NotificationFailed(notice.Name, notice.Id, AgentMeaning.Describe(run, result));
            }
        }
        catch (Exception failure) when (failure is GuardRefusedException or IOException)
        {
            logger.NotificationFailed(notice.Name, notice.Id, failure.Message);
        }
    }

    /// <summary>Only news is reported. Two promoted instances would otherwise ask each other for checks without a pause.</summary>
    private async Task CheckAsync(CloneStep step, string state)
    {
        bool hadFailed = exchange.View.HasFailed(exchange.View.Node, step.Id);
        await instances.CheckAsync(step);
        if (exchange.View is var view && (view.StateOf(view.Node, step.Id), view.HasFailed(view.Node, step.Id)) != (state, hadFailed))
        {
            instances.ReportTrouble(step);
        }
    }
}
