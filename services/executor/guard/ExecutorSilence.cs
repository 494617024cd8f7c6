using Quorate.Hosting.Timing;

namespace Quorate.Executor.Guard;

/// <summary>Detects an executor that hangs while it has no lease whose expiry would reveal that.</summary>
internal sealed class ExecutorSilence(TimeSpan timeout, Func<bool> lacksLease, BootClock clock, Log log)
{
    /// <summary>The timeout doubles after each kill, up to this factor, so that an executor can still start on a slow machine.</summary>
    private const int FactorMax = 16;

    private long _heardAt;
    private int _factor = 1;

    /// <summary>Records a request from the executor.</summary>
    public void Heard()
    {
        Volatile.Write(ref _heardAt, clock.GetTimestamp());
        Volatile.Write(ref _factor, 1);
    }

    /// <summary>Completes when a newly started executor has ended or must be killed.</summary>
    public async Task WatchAsync(Task ended)
    {
        Volatile.Write(ref _heardAt, clock.GetTimestamp());
        while (!ended.IsCompleted)
        {
            TimeSpan limit = timeout * Volatile.Read(ref _factor);
            TimeSpan left = limit - clock.GetElapsedTime(Volatile.Read(ref _heardAt));
            if (left <= TimeSpan.Zero && lacksLease())
            {
                log.ExecutorHangs(limit);
                Volatile.Write(ref _factor, Math.Min(_factor * 2, FactorMax));
                return;
            }

            await clock.WaitAsync(ended, left > TimeSpan.Zero ? TimeSpan.FromMilliseconds(Math.Ceiling(left.TotalMilliseconds)) : timeout);
        }
    }
}
