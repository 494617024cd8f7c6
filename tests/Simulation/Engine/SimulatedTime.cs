namespace Quorate.Tests.Simulation.Engine;

/// <summary>The clocks and timers of a simulated process.</summary>
/// <param name="world">Runs the timers.</param>
/// <param name="life">Timers end and pause with it.</param>
/// <param name="wallClock">The time of day.</param>
/// <param name="monotonic">Milliseconds; true time by default.</param>
/// <param name="rate">The speed of <paramref name="monotonic"/> relative to true time.</param>
internal sealed class SimulatedTime(World world, Life life, Func<DateTimeOffset> wallClock, Func<long>? monotonic = null, double rate = 1)
    : TimeProvider
{
    public override long TimestampFrequency => 1_000;

    public override long GetTimestamp() => monotonic?.Invoke() ?? world.Now;

    public override DateTimeOffset GetUtcNow() => wallClock();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        SimulatedTimer timer = new(this, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    private World.Event Schedule(TimeSpan delay, Action act) => world.After((long)Math.Ceiling(delay.TotalMilliseconds / rate), life, act);

    private sealed class SimulatedTimer(SimulatedTime time, Action callback) : ITimer
    {
        private World.Event? _next;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            _next?.Cancel();
            _next = dueTime == Timeout.InfiniteTimeSpan ? null : time.Schedule(dueTime, () =>
            {
                Change(period > TimeSpan.Zero ? period : Timeout.InfiniteTimeSpan, period);
                callback();
            });
            return true;
        }

        public void Dispose() => _next?.Cancel();

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
