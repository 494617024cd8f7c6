namespace Quorate.Hosting.Timing;

/// <summary>Whether something may have failed. The pollers of a process run often during an alarm, and rarely otherwise.</summary>
/// <remarks>
/// The quorum replica raises its alarm when it misses heartbeats, and <see cref="AlarmFollower"/> copies that to the other processes.
/// A process also raises its own when a request fails. Without such a source, the alarm never ends. Safety must not depend on it.
/// </remarks>
internal sealed class Alarm(TimeProvider time)
{
    /// <summary>For how long an alarm lasts after it was last raised, and after the start of the process.</summary>
    public static readonly TimeSpan Duration = TimeSpan.FromSeconds(15);

    /// <summary>Ends the calm pauses; null unless one has begun since the last alarm.</summary>
    private Signal? _raised;
    private long _raisedAt = time.GetTimestamp();
    private volatile bool _hasSource;

    public bool IsRaised => !_hasSource || time.GetElapsedTime(Volatile.Read(ref _raisedAt)) < Duration;

    /// <summary>Declares that something raises this alarm when heartbeats are missed. Only then can it end.</summary>
    public void Arm()
    {
        Raise();
        _hasSource = true;
    }

    /// <summary>Begins or prolongs the alarm. It runs no waiter's code, so it may be called under a lock.</summary>
    public void Raise()
    {
        Volatile.Write(ref _raisedAt, time.GetTimestamp());
        Interlocked.Exchange(ref _raised, null)?.Set();
    }

    /// <summary>The pause between two polls.</summary>
    /// <param name="alert">The pause during an alarm.</param>
    /// <param name="calm">The pause otherwise, which ends when an alarm begins.</param>
    /// <param name="cancellation">Ends the pause with an exception.</param>
    /// <param name="wake">Ends either pause early.</param>
    public async Task PauseAsync(TimeSpan alert, TimeSpan calm, CancellationToken cancellation, Task? wake = null)
    {
        // The alarm can begin before the signal exists, so it is read again.
        Signal? signal = IsRaised ? null : LazyInitializer.EnsureInitialized(ref _raised, static () => new());
        Task? raised = IsRaised ? null : signal?.Task;
        using CancellationTokenSource ended = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task delay = DelayAsync(raised is null || alert > calm ? alert : calm, ended.Token);
        await Task.WhenAny(delay, raised ?? delay, wake ?? delay);
#pragma warning disable CA1849 // CancelAsync would leave the synchronization context.
        ended.Cancel();
#pragma warning restore CA1849
        cancellation.ThrowIfCancellationRequested();
    }

    /// <summary>Stays in the caller's synchronization context, which a cancelled delay in <c>WhenAny</c> would leave.</summary>
    private async Task DelayAsync(TimeSpan pause, CancellationToken cancellation) => await Task.Delay(pause, time, cancellation)
        .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
}
