using Quorate.Hosting.Files;

namespace Quorate.Rmtab.Service.Tables;

/// <summary>Reports changes to the files of a directory that may be missing or replaced. Not thread-safe.</summary>
/// <param name="directory">Its path.</param>
/// <param name="filter">The name or pattern of the files.</param>
/// <param name="changed">Called on another thread after a change, and if notifications were lost.</param>
internal sealed class DirectoryWatch(string directory, string filter, Action changed) : IDisposable
{
    private const int NoSuchFile = 2;

    private FileSystemWatcher? _watcher;
    private ulong? _watchedInode;
    private volatile bool _isNotificationLost;

    /// <summary>The system's reason why the directory is not watched; null if it is watched.</summary>
    public string? Problem { get; private set; }

    /// <summary>Starts watching, or starts again if the directory was replaced or notifications were lost.</summary>
    public void Renew()
    {
        try
        {
            ulong? inode = FileStatus.Of(directory)?.Inode;
            if (_watcher is not null && inode == _watchedInode && !_isNotificationLost)
            {
                return;
            }

            _watcher?.Dispose();
            _watcher = null;
            (_watchedInode, _isNotificationLost) = (inode ?? throw SystemError.Of(NoSuchFile), false);
            _watcher = Begin();
            Problem = null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The directory may be missing, or the user's watches used up, until a later call.
            Problem = SystemError.TextOf(exception);
        }
    }

    public void Dispose() => _watcher?.Dispose();

    private FileSystemWatcher Begin()
    {
        FileSystemWatcher watcher = new(directory, filter) { NotifyFilter = NotifyFilters.FileName | NotifyFilters.LastWrite };
        watcher.Changed += (_, _) => changed();
        watcher.Created += (_, _) => changed();
        watcher.Deleted += (_, _) => changed();
        watcher.Renamed += (_, _) => changed();
        watcher.Error += (_, _) =>
        {
            _isNotificationLost = true;
            changed();
        };
        watcher.EnableRaisingEvents = true;
        return watcher;
    }
}
