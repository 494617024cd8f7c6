using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Quorate.Hosting.Files;

/// <summary>What the file system says about a file, beyond what .NET tells: which file it is, and when it changed, to the nanosecond.</summary>
/// <param name="Device">The number of its file system; another one is mounted at a place as soon as this differs.</param>
/// <param name="Inode">Which file of that file system it is; a replaced file has another one.</param>
/// <param name="Size">In bytes.</param>
/// <param name="ChangedNanoseconds">
/// The last change of content, owner or mode, since 1970 (ctime). Unlike the time of the last write nobody can set it back.
/// </param>
/// <param name="Mode">Kind and permissions, as stat(2) has them.</param>
/// <param name="Owner">The user's number.</param>
/// <param name="Group">The group's number.</param>
public readonly partial record struct FileStatus(ulong Device, ulong Inode, ulong Size, long ChangedNanoseconds, ushort Mode, uint Owner, uint Group)
{
    private const int CurrentDirectory = -100;
    private const int EmptyPath = 0x1000;
    private const int NoFollow = 0x100;
    private const uint BasicFields = 0x7ff;
    private const int NoSuchFile = 2;
    private const int WriteAccess = 2;
    private const int KindMask = 0xf000;
    private const int KindDirectory = 0x4000;
    private const int KindRegular = 0x8000;

    /// <summary>Whether it is an ordinary file: one that can be read to its end.</summary>
    public bool IsRegular => (Mode & KindMask) == KindRegular;

    /// <summary>Whether it is a directory.</summary>
    public bool IsDirectory => (Mode & KindMask) == KindDirectory;

    /// <summary>The instant of the last change, in .NET's steps of 100 ns.</summary>
    public DateTimeOffset ChangedAt => DateTimeOffset.UnixEpoch.AddTicks(ChangedNanoseconds / TimeSpan.NanosecondsPerTick);

    /// <summary>Read, write and execute, for owner, group and others.</summary>
    public UnixFileMode Permissions => (UnixFileMode)(Mode & 0xfff);

    /// <summary>Looks at a path.</summary>
    /// <param name="path">The path.</param>
    /// <param name="isLinkFollowed">Whether a symbolic link stands for what it leads to.</param>
    /// <returns>Null when there is nothing.</returns>
    /// <exception cref="IOException">It cannot be looked at; the text is the system's.</exception>
    public static FileStatus? Of(string path, bool isLinkFollowed = true)
    {
        if (Look(CurrentDirectory, path, isLinkFollowed ? 0 : NoFollow, BasicFields, out NativeStatus status) == 0)
        {
            return From(status);
        }

        return Marshal.GetLastPInvokeError() == NoSuchFile ? null : throw SystemError.Last();
    }

    /// <summary>Looks at an open file.</summary>
    /// <exception cref="IOException">It cannot be looked at; the text is the system's.</exception>
    public static FileStatus Of(SafeFileHandle file)
    {
        return Look(file, "", EmptyPath, BasicFields, out NativeStatus status) == 0 ? From(status) : throw SystemError.Last();
    }

    /// <summary>False if the path is missing, forbidden or on a read-only file system. It writes nothing.</summary>
    internal static bool IsWritable(string path) => Access(path, WriteAccess) == 0;

    private static FileStatus From(in NativeStatus status) => new(
        ((ulong)status.DeviceMajor << 32) | status.DeviceMinor,
        status.Inode,
        status.Size,
        (status.ChangedSeconds * 1_000_000_000) + status.ChangedNanoseconds,
        status.Mode,
        status.Owner,
        status.Group);

    // statx and not stat: its structure is the same on every processor.
    [LibraryImport("libc", EntryPoint = "statx", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Look(int directory, string path, int flags, uint mask, out NativeStatus status);

    [LibraryImport("libc", EntryPoint = "statx", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Look(SafeFileHandle file, string path, int flags, uint mask, out NativeStatus status);

    [LibraryImport("libc", EntryPoint = "access", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Access(string path, int mode);

    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private struct NativeStatus
    {
        [FieldOffset(20)]
        public uint Owner;

        [FieldOffset(24)]
        public uint Group;

        [FieldOffset(28)]
        public ushort Mode;

        [FieldOffset(32)]
        public ulong Inode;

        [FieldOffset(40)]
        public ulong Size;

        [FieldOffset(96)]
        public long ChangedSeconds;

        [FieldOffset(104)]
        public uint ChangedNanoseconds;

        [FieldOffset(136)]
        public uint DeviceMajor;

        [FieldOffset(140)]
        public uint DeviceMinor;
    }
}
