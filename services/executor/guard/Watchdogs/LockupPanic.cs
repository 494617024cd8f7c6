namespace Quorate.Executor.Guard.Watchdogs;

/// <summary>
/// Covers the hang that softdog misses. A processor that loops with interrupts disabled can stop both the guard and softdog's timer, while
/// services continue on the others. The kernel's NMI watchdog detects that, but by default only logs it.
/// </summary>
/// <remarks>
/// A soft lockup needs no panic, because timers still fire. Source: drivers/watchdog/softdog.c and
/// Documentation/admin-guide/lockup-watchdogs.rst of the Linux kernel.
/// </remarks>
internal static class LockupPanic
{
    /// <summary>A panic stops softdog too, so the kernel must reboot by itself, after that many seconds.</summary>
    private static readonly (string Name, string Value)[] Settings = [("hardlockup_panic", "1"), ("panic", "10")];

    /// <summary>With softdog, sets each of the kernel's parameters that exists and is 0.</summary>
    public static void Enable(WatchdogTrust trust, string directory, Log log)
    {
        foreach ((string name, string value) in trust.IsKernelTimer ? Settings : [])
        {
            string path = Path.Combine(directory, name);
            try
            {
                if (WatchdogTrust.ReadSystemFile(path).Trim() == "0")
                {
                    File.WriteAllText(path, value);
                    log.KernelParameterSet(name, value);
                }
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                log.KernelParameterNotSet(name, value, failure.Message);
            }
        }
    }
}
