namespace Quorate.Scheduler.Service.Evaluation;

/// <summary>Wakes waiting tasks. The simulation passes <see cref="TaskCreationOptions.None"/> to stay on its one thread.</summary>
internal sealed class Wakeup(TimeProvider time, TaskCreationOptions continuations)
{
    public const TaskCreationOptions OnThreadPool = TaskCreationOptions.RunContinuationsAsynchronously;

    private TaskCompletionSource _next = new(continuations);

    /// <summary>Completes at the next <see cref="Raise"/>. Read it before checking the condition, so that no signal is missed.</summary>
    public Task Next => Volatile.Read(ref _next).Task;

    public void Raise() => Interlocked.Exchange(ref _next, new(continuations)).SetResult();

    /// <summary>Waits for an earlier value of <see cref="Next"/>; false on timeout.</summary>
    public async Task<bool> WaitAsync(Task next, TimeSpan timeout, CancellationToken ct)
    {
        // Task.WaitAsync would build an exception with a stack trace for every timeout, which is the usual outcome.
        using CancellationTokenSource timer = CancellationTokenSource.CreateLinkedTokenSource(ct);
        await Task.WhenAny(next, Task.Delay(timeout, time, timer.Token));
        timer.Cancel();
        ct.ThrowIfCancellationRequested();
        return next.IsCompleted;
    }
}
