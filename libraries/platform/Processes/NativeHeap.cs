using System.Runtime.InteropServices;

namespace Quorate.Hosting.Processes;

/// <summary>Returns free memory of the C library's heap to the system. It would keep several megabytes that the JIT compiler has freed.</summary>
internal static partial class NativeHeap
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    /// <summary>Trims the heap periodically until the result is disposed.</summary>
    public static IDisposable KeepTrimmed() => new Timer(static _ => TryTrim(), null, Interval, Interval);

    private static void TryTrim()
    {
        try
        {
            _ = Trim(0);
        }
        catch (EntryPointNotFoundException)
        {
            // Only glibc has this function, and needs it.
        }
    }

    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    private static partial int Trim(nuint padding);
}
