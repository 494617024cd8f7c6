using Quorate.Executor.Guard.Native;

namespace Quorate.Executor.Guard.Journal;

/// <summary>Files that are whole after a power loss: written beside, flushed, renamed, and the directory flushed.</summary>
internal static class DurableFile
{
    /// <exception cref="IOException">The disk refuses.</exception>
    public static void Write(string path, ReadOnlySpan<byte> content)
    {
        Begin(path, content)();
        FlushDirectory(Path.GetDirectoryName(path) ?? "/");
    }

    /// <summary>Writes a temporary file and starts its writeback, so that one file system commit can cover many files.</summary>
    /// <returns>Flushes and renames the file. Call it once, and then <see cref="FlushDirectory"/>.</returns>
    /// <exception cref="IOException">The disk refuses.</exception>
    public static Action Begin(string path, ReadOnlySpan<byte> content)
    {
        const int StartWriteback = 2; // SYNC_FILE_RANGE_WRITE
        string beside = $"{path}.new";
        FileStream file = new(beside, FileMode.Create, FileAccess.Write, FileShare.Read, bufferSize: 0);
        try
        {
            file.Write(content);
        }
        catch
        {
            file.Dispose();
            throw;
        }

        // Only a hint: the flush reports errors.
        _ = Libc.SyncFileRange((int)file.SafeFileHandle.DangerousGetHandle(), 0, 0, StartWriteback);
        return () =>
        {
            using (file)
            {
                file.Flush(flushToDisk: true);
            }

            File.Move(beside, path, overwrite: true);
        };
    }

    /// <exception cref="IOException">The disk refuses.</exception>
    public static void FlushDirectory(string directory)
    {
        int descriptor = Libc.Open(directory, Libc.OpenReadOnly | Libc.OpenCloseOnExec);
        if (descriptor < 0)
        {
            throw Libc.Failure($"open {directory}");
        }

        int result = Libc.Flush(descriptor);
        _ = Libc.Close(descriptor);
        if (result != 0)
        {
            throw Libc.Failure($"fsync {directory}");
        }
    }
}
