using System.Runtime.InteropServices;
using Quorate.Executor.Guard.Native;

namespace Quorate.Executor.Guard.Units;

/// <summary>Tells whether packages are being installed. The scripts of RPM packages only restart units, so only dpkg matters.</summary>
internal static unsafe partial class DpkgLock
{
    /// <summary>apt holds this lock between its runs of dpkg too.</summary>
    private const string LockFile = "/var/lib/dpkg/lock-frontend";
    private const int GetLock = 5;
    private const short WriteLock = 1;
    private const short Unlocked = 2;

    /// <summary>Only queries the lock, because taking it could fail an installation.</summary>
    public static bool IsHeld()
    {
        int file = Libc.Open(LockFile, Libc.OpenCloseOnExec);
        if (file < 0)
        {
            return false;
        }

        FileLock query = new() { Type = WriteLock };
        bool isLocked = Control(file, GetLock, &query) == 0 && query.Type != Unlocked;
        _ = Libc.Close(file);
        return isLocked;
    }

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int Control(int descriptor, int command, FileLock* argument);

    /// <summary>The <c>struct flock</c> of 64-bit Linux. The zeros after the type select the whole file.</summary>
    [StructLayout(LayoutKind.Sequential, Size = 32)]
    private struct FileLock
    {
        public short Type;
    }
}
