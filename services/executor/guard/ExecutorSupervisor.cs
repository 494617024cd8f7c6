using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Guard.Containment;
using Quorate.Executor.Guard.Session;
using Quorate.Hosting.Timing;

namespace Quorate.Executor.Guard;

/// <summary>Keeps one executor running as a child: started again after a crash with the same incarnation, with a growing pause.</summary>
internal sealed class ExecutorSupervisor(Guard guard, Func<ExecutorChild> start, IContainment containment, BootClock clock, Log log)
{
    /// <summary>How long an executor that serves no incarnation any more may take to exit by itself.</summary>
    private static readonly TimeSpan ExitTimeMax = TimeSpan.FromSeconds(2);

    /// <summary>The same for one that says goodbye, because this guard leaves.</summary>
    private static readonly TimeSpan GoodbyeTimeMax = TimeSpan.FromSeconds(8);

    /// <summary>How long one that asked for the end of its incarnation may take to serve the next incarnation; it takes a moment.</summary>
    private static readonly TimeSpan TakeUpTimeMax = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan KillTimeMax = TimeSpan.FromSeconds(2);

    private ExecutorChild? _child;

    private bool HasLeft => guard.State.Phase == GuardPhase.Left;

    /// <summary>Kills the executor at once, stopped or hung as it may be.</summary>
    public void Kill() => Volatile.Read(ref _child)?.Kill();

    /// <summary>Starts executors until the guard has left.</summary>
    public async Task KeepAsync()
    {
        RestartPause pause = default;
        while (true)
        {
            await guard.UntilExecutorIsNeededAsync();
            if (HasLeft)
            {
                return;
            }

            long started = clock.Now;
            string how = await RunOneAsync();
            await guard.UntilExecutorIsNeededAsync();
            if (HasLeft)
            {
                return;
            }

            pause = pause.AfterExit(TimeSpan.FromMilliseconds(clock.Now - started));
            log.ExecutorGone(how, pause.Length);
            await clock.WaitAsync(guard.Left, pause.Length);
        }
    }

    private async Task<string> RunOneAsync()
    {
        ExecutorChild started;
        try
        {
            started = start();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            log.ExecutorUnstartable(failure.Message);
            return failure.Message;
        }

        Volatile.Write(ref _child, started);
        log.ExecutorStarted(started.Id);
        Task incarnationOver = guard.Attach(started.Connection);
        await guard.Silence.WatchAsync(
            Task.WhenAny(started.Exited, started.Connection.Closed, AfterAsync(started.Connection, incarnationOver)));
        if (HasLeft)
        {
            // It closes its line a moment before it exits.
            await clock.WaitAsync(started.Exited, ExitTimeMax);
        }

        await guard.DetachAsync(started.Connection);
        started.Kill();
        await containment.KillAsync(ContainedGroup.Executor, KillTimeMax);
        return started.Exited.IsCompletedSuccessfully ? (await started.Exited).ToString()
            : started.Connection.Closed.IsCompletedSuccessfully ? await started.Connection.Closed : "killed";
    }

    /// <summary>
    /// Completes a while after the last incarnation ended that this executor serves: it shall exit by itself. And when it does not take up the next one: it lived
    /// when it asked for that, but has no lease yet that could run out.
    /// </summary>
    private async Task AfterAsync(IExecutorConnection session, Task incarnationOver)
    {
        await Task.WhenAny(incarnationOver, guard.Left);
        while (guard.Served(session) is { } nextOver)
        {
            if (!await clock.WaitAsync(guard.TakenUp, TakeUpTimeMax))
            {
                log.ExecutorSilent(TakeUpTimeMax);
                return;
            }

            await nextOver;
        }

        await clock.DelayAsync(guard.State.IsLeaving ? GoodbyeTimeMax : ExitTimeMax);
    }
}
