namespace Quorate.Hosting.Timing;

/// <summary>Wakes any number of waiters. Read <see cref="Next"/> before the state it concerns, so that no change is missed.</summary>
internal sealed class ChangeSignal
{
    private Signal _next = new();

    /// <summary>Completes at the next change.</summary>
    public Task Next => Volatile.Read(ref _next).Task;

    public void Raise() => Interlocked.Exchange(ref _next, new()).Set();
}
