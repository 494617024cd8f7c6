using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Quorate.Hosting.Files;

namespace Quorate.Rmtab.Service.MountPoints;

/// <summary>
/// A mount point held for the time of one look. What is written through it lands on the file system that was there at its beginning or nowhere, and never
/// in the empty directory that an unmount leaves.
/// </summary>
/// <remarks>
/// Held as shortly as possible: meanwhile an unmount fails, and <c>fuser -k</c>, with which file system agents make way, would end this process.
/// </remarks>
internal sealed partial class MountedDirectory : IDisposable
{
    // O_PATH: only a place, which needs no right to read.
    private const int PathOnly = 0x200000;
    private const int CloseOnExec = 0x80000;
    private const int NotADirectory = 20;

    /// <summary>What .NET puts in place of bytes that are no text.</summary>
    private const char Unreadable = '\ufffd';

    private readonly SafeFileHandle _handle;

    private MountedDirectory(SafeFileHandle handle, string root, FileStatus status, string realPath) =>
        (_handle, Root, Identity, RealPath) = (handle, root, (status.Device, status.Inode), realPath);

    /// <summary>A path that leads there whatever is mounted meanwhile.</summary>
    public string Root { get; }

    /// <summary>Which directory of which file system it is. Both: a bind mount may lead to another place of the file system that it hides.</summary>
    public (ulong Device, ulong Inode) Identity { get; }

    /// <summary>Without symbolic links, as <c>rpc.mountd</c> writes exported directories into the table.</summary>
    public string RealPath { get; }

    /// <summary>Opens a mount point.</summary>
    /// <exception cref="IOException">There is no such directory, or it cannot be reached.</exception>
    public static MountedDirectory Open(string path)
    {
        if (!path.StartsWith('/'))
        {
            throw new IOException($"'{path}' is not an absolute path");
        }

        SafeFileHandle handle = Open(path, PathOnly | CloseOnExec);
        try
        {
            if (handle.IsInvalid)
            {
                throw SystemError.Last();
            }

            FileStatus status = FileStatus.Of(handle);
            if (!status.IsDirectory)
            {
                throw SystemError.Of(NotADirectory);
            }

            string root = string.Create(CultureInfo.InvariantCulture, $"/proc/self/fd/{handle.DangerousGetHandle()}");
            string realPath = new FileInfo(root).LinkTarget ?? throw new IOException($"{root} is not a link: /proc is not mounted");
            if (realPath.AsSpan().ContainsAny(':', Unreadable))
            {
                throw new IOException($"rpc.mountd cannot track clients of a directory whose name has a ':' or is not UTF-8: {realPath}");
            }

            return new MountedDirectory(handle, root, status, realPath);
        }
        catch
        {
            handle.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _handle.Dispose();

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial SafeFileHandle Open(string path, int flags);
}
