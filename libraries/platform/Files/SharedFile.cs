using System.Diagnostics;

namespace Quorate.Hosting.Files;

/// <summary>A small text file that several processes change. It is replaced by renaming, and not flushed.</summary>
internal static class SharedFile
{
    private static readonly TimeSpan LockTimeMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LockPause = TimeSpan.FromMilliseconds(2);

    /// <summary>Null if there is no such file.</summary>
    public static string? Read(string path) => File.Exists(path) ? File.ReadAllText(path) : null;

    /// <summary>Replaces the text. <paramref name="change"/> returns null to keep it, and is called a second time under the lock.</summary>
    /// <exception cref="IOException">The disk failed, or the lock was not free in time.</exception>
    public static void Update(string path, Func<string?, string?> change)
    {
        if (change(Read(path)) is null)
        {
            return;
        }

        using FileStream held = Lock($"{path}.lock");
        if (change(Read(path)) is { } text)
        {
            File.WriteAllText($"{path}.new", text);
            File.Move($"{path}.new", path, overwrite: true);
        }
    }

    /// <summary>Polls, because .NET takes a file lock only without waiting.</summary>
    private static FileStream Lock(string path)
    {
        const int WouldBlock = 11;
        Directory.CreateDirectory(Path.GetDirectoryName(path) ?? ".");
        for (long began = Stopwatch.GetTimestamp(); ; Thread.Sleep(LockPause))
        {
            try
            {
                return new FileStream(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
            }
            catch (IOException failure) when (failure.HResult == WouldBlock && Stopwatch.GetElapsedTime(began) < LockTimeMax)
            {
                // Another process has it. FileStream cannot wait for a lock, so the loop polls.
            }
        }
    }
}
