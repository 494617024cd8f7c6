namespace Quorate.Hosting.Processes;

/// <summary>
/// By itself, the collector keeps several times the memory that is in use. Trimming pauses all threads, so use it only for a small heap.
/// </summary>
internal static class HeapTrimming
{
    public static IDisposable Start(TimeSpan interval) => new Timer(
        static _ => GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true), null, interval, interval);
}
