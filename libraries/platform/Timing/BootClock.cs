using System.ComponentModel;
using System.Runtime.InteropServices;

namespace Quorate.Hosting.Timing;

/// <summary>The clock and timers of a node. Leases count on CLOCK_BOOTTIME, which continues during suspend (rule S2).</summary>
internal partial class BootClock : TimeProvider
{
    private const int ClockBootTime = 7;
    private const long MillisecondsPerSecond = 1000;
    private const long NanosecondsPerMillisecond = 1_000_000;

    public static BootClock Kernel { get; } = new();

    /// <summary>Milliseconds since the machine booted.</summary>
    public virtual long Now => GetTime(ClockBootTime, out TimeSpec time) == 0
        ? (time.Seconds * MillisecondsPerSecond) + (time.Nanoseconds / NanosecondsPerMillisecond)
        : throw new Win32Exception(Marshal.GetLastPInvokeError(), "CLOCK_BOOTTIME cannot be read; leases need Linux 2.6.39 or later");

    /// <summary>The time left until an instant, or zero.</summary>
    public TimeSpan Until(long instant) => TimeSpan.FromMilliseconds(Math.Max(0, instant - Now));

    public Task DelayAsync(TimeSpan delay, CancellationToken cancellation = default) => Task.Delay(delay, this, cancellation);

    /// <summary>Waits until a task ends in any way. Returns false after the timeout.</summary>
    public async Task<bool> WaitAsync(Task task, TimeSpan timeout, CancellationToken cancellation = default)
    {
        await task.WaitAsync(timeout, this, cancellation)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        cancellation.ThrowIfCancellationRequested();
        return task.IsCompleted;
    }

    [LibraryImport("libc", EntryPoint = "clock_gettime", SetLastError = true)]
    private static partial int GetTime(int clock, out TimeSpec time);

    [StructLayout(LayoutKind.Sequential)]
    private struct TimeSpec
    {
        public long Seconds;
        public long Nanoseconds;
    }
}
