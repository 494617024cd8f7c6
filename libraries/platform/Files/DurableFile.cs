using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Quorate.Hosting.Files;

/// <summary>Files that are whole after a power loss: written beside, flushed, renamed, and the directory flushed.</summary>
public static partial class DurableFile
{
    private const int SectorBytes = 512;
    private const int OpenReadOnly = 0;
    private const int OpenCloseOnExec = 0x80000;
    private const UnixFileMode PrivateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Replaces a file. Whatever ends this call leaves the old content or the new one.</summary>
    /// <exception cref="IOException">The disk refuses.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not write there.</exception>
    public static void Write(string path, ReadOnlySpan<byte> content)
    {
        string beside = $"{path}.new";
        using (FileStream file = new(beside, FileMode.Create, FileAccess.Write, FileShare.Read))
        {
            file.Write(content);
            file.Flush(flushToDisk: true);
        }
        File.Move(beside, path, overwrite: true);
        FlushDirectory(Path.GetDirectoryName(Path.GetFullPath(path)) ?? "/");
    }

    /// <summary>
    /// As <see cref="Write"/>, for a small file that changes often. A file of the same length is overwritten in place, which takes one
    /// flush and no journal commit. Like PostgreSQL's control file, this relies on the disk writing one sector atomically.
    /// </summary>
    /// <exception cref="IOException">The disk refuses.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not write there.</exception>
    public static void Overwrite(string path, ReadOnlySpan<byte> content)
    {
        if (content.Length > SectorBytes || new FileInfo(path) is not { Exists: true } old || old.Length != content.Length)
        {
            Write(path, content);
            return;
        }

        using SafeFileHandle file = File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        RandomAccess.Write(file, content, 0);
        if (FlushData(file) != 0)
        {
            throw SystemError.Last();
        }
    }

    /// <summary>
    /// As <see cref="Write"/>, for a file that others use too: it keeps its owner and mode. A symbolic link is replaced, not followed, neither at the path
    /// nor beside it.
    /// </summary>
    /// <param name="path">The file.</param>
    /// <param name="content">All of it.</param>
    /// <param name="modeOfNew">The permissions of a file that was not there.</param>
    /// <exception cref="IOException">The disk refuses.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not write there.</exception>
    public static void Replace(string path, ReadOnlySpan<byte> content, UnixFileMode modeOfNew)
    {
        string beside = $"{path}.new";
        FileStatus? old = FileStatus.Of(path, isLinkFollowed: false) is { IsRegular: true } regular ? regular : null;
        // Left behind by a crash, or laid there by somebody as a link to a file of ours.
        File.Delete(beside);
        try
        {
            FileStreamOptions options = new() { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = PrivateMode };
            using (FileStream file = new(beside, options))
            {
                file.Write(content);
                file.Flush();
                FileStatus made = FileStatus.Of(file.SafeFileHandle);
                (uint owner, uint group) = old is { } kept ? (kept.Owner, kept.Group) : (made.Owner, made.Group);
                if ((owner, group) != (made.Owner, made.Group) && ChangeOwner(file.SafeFileHandle, owner, group) != 0)
                {
                    throw SystemError.Last();
                }

                File.SetUnixFileMode(file.SafeFileHandle, old?.Permissions ?? modeOfNew);
                file.Flush(flushToDisk: true);
            }

            File.Move(beside, path, overwrite: true);
        }
        catch
        {
            // On a full disk half a file would take the room that the next attempt needs.
            File.Delete(beside);
            throw;
        }

        FlushDirectory(Path.GetDirectoryName(Path.GetFullPath(path)) ?? "/");
    }

    private static void FlushDirectory(string directory)
    {
        int descriptor = Open(directory, OpenReadOnly | OpenCloseOnExec);
        if (descriptor < 0)
        {
            throw new IOException($"open {directory}: {Marshal.GetLastPInvokeErrorMessage()}");
        }
        int result = Flush(descriptor);
        string failure = Marshal.GetLastPInvokeErrorMessage();
        _ = Close(descriptor);
        if (result != 0)
        {
            throw new IOException($"fsync {directory}: {failure}");
        }
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fchown", SetLastError = true)]
    private static partial int ChangeOwner(SafeFileHandle file, uint owner, uint group);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int Flush(int descriptor);

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    private static partial int FlushData(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "close")]
    private static partial int Close(int descriptor);
}
