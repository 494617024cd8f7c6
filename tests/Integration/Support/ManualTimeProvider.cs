using System.Collections.Concurrent;
using Microsoft.Extensions.Time.Testing;

namespace Quorate.Tests.Integration.Support;

/// <summary>A <see cref="FakeTimeProvider"/> that lets a test wait until the code under test has set its timer.</summary>
public sealed class ManualTimeProvider() : FakeTimeProvider(new DateTimeOffset(2026, 1, 1, 12, 0, 0, TimeSpan.Zero))
{
    private readonly ConcurrentDictionary<ObservedTimer, DateTimeOffset> _due = new();

    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        ObservedTimer timer = new(this, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>Waits until a timer is due within the bound, and returns the time until then.</summary>
    public async Task<TimeSpan> UntilSomebodyWaitsWithinAsync(TimeSpan bound, CancellationToken cancellationToken)
    {
        while (true)
        {
            if (_due.Values.Min(due => (TimeSpan?)(due - GetUtcNow())) is { } next && next <= bound)
            {
                return next > TimeSpan.Zero ? next : TimeSpan.Zero;
            }
            // Polls, because nothing signals a new timer. The token bounds the wait.
            await Task.Delay(1, cancellationToken);
        }
    }

    private ITimer CreateStoppedTimer(TimerCallback callback) =>
        base.CreateTimer(callback, null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

    private sealed class ObservedTimer : ITimer
    {
        private readonly ManualTimeProvider _clock;
        private readonly ITimer _timer;
        private TimeSpan _period;

        public ObservedTimer(ManualTimeProvider clock, Action callback)
        {
            _clock = clock;
            _timer = clock.CreateStoppedTimer(_ =>
            {
                if (clock._due.TryRemove(this, out DateTimeOffset due) && _period > TimeSpan.Zero)
                {
                    clock._due[this] = due + _period;
                }
                callback();
            });
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            _period = period;
            _clock._due.TryRemove(this, out _);
            DateTimeOffset due = _clock.GetUtcNow() + (dueTime == TimeSpan.Zero ? period : dueTime);
            bool isChanged = _timer.Change(dueTime, period);
            // Recorded last: a test that sees the entry may advance the clock at once.
            if (isChanged && due > _clock.GetUtcNow())
            {
                _clock._due[this] = due;
            }
            return isChanged;
        }

        public void Dispose()
        {
            _timer.Dispose();
            _clock._due.TryRemove(this, out _);
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
