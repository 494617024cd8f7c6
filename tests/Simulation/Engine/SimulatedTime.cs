namespace Quorate.Tests.Simulation.Engine;

/// <summary>The clocks and one-shot timers of a simulated process.</summary>
internal sealed class SimulatedTime(World world, Life life, Func<DateTimeOffset> wallClock) : TimeProvider
{
    public override long TimestampFrequency => 1_000;

    public override long GetTimestamp() => world.Now;

    public override DateTimeOffset GetUtcNow() => wallClock();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(period, Timeout.InfiniteTimeSpan);
        OneShot timer = new(() => callback(state));
        world.After((long)dueTime.TotalMilliseconds, life, timer.Fire);
        return timer;
    }

    private sealed class OneShot(Action callback) : ITimer
    {
        private Action? _callback = callback;

        public void Fire() => _callback?.Invoke();

        public bool Change(TimeSpan dueTime, TimeSpan period) => throw new NotSupportedException();

        public void Dispose() => _callback = null;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
