using System.Globalization;
using System.Text;

namespace Quorate.Executor.Guard.Journal;

/// <summary>
/// Keeps the <see cref="StopPromise"/> for the guard that comes after this one. Instants of CLOCK_BOOTTIME mean something only while the same system runs,
/// so each is written with what tells its lives apart.
/// </summary>
/// <remarks>
/// A thread of its own writes the newest value and does not wait for the disk: leases must not wait for one that hangs, and what has to outlive
/// this process need not outlive the machine.
/// </remarks>
internal sealed class StopDeadlineFile : IStopDeadlineFile
{
    private const int TextMax = 128;

    private readonly string _path;
    private readonly string? _life = SystemLife();
    private readonly Log _log;
    private readonly object _gate = new();
    private StopPromise _newest;
    private bool _isNew;
    private bool _isWriting;
    private bool _isFailing;
    private bool _isFlushBegun;

    /// <param name="directory">The guard's own.</param>
    /// <param name="log">Where it is told that nothing can be written.</param>
    public StopDeadlineFile(string directory, Log log)
    {
        _path = PathIn(directory);
        _log = log;
        string written = ReadText(_path, log);
        IsOfEarlierLife = StopPromise.IsOfEarlierLife(written, _life);
        Left = StopPromise.Parse(written, _life);
        if (_life is not null)
        {
            new Thread(WriteForever) { IsBackground = true, Name = "stop deadline file" }.Start();
        }
    }

    public StopPromise Left { get; }

    public bool IsOfEarlierLife { get; }

    /// <summary>What the guard of a directory left that cannot be used any more.</summary>
    public static StopPromise Read(string directory, Log log) => StopPromise.Parse(ReadText(PathIn(directory), log), SystemLife());

    public void Write(StopPromise promise)
    {
        lock (_gate)
        {
            _newest = promise;
            _isNew = true;
            Monitor.PulseAll(_gate);
        }
    }

    /// <summary>Returns when the newest is written, or after a second: a disk that hangs keeps nobody from leaving.</summary>
    public void Settle()
    {
        const int SecondsMax = 1;
        lock (_gate)
        {
            while (_life is not null && (_isNew || _isWriting) && Monitor.Wait(_gate, TimeSpan.FromSeconds(SecondsMax)))
            {
            }
        }
    }

    /// <summary>For who destroyed all that an earlier guard left.</summary>
    public static void Delete(string directory) => File.Delete(PathIn(directory));

    /// <summary>Empty where there is none.</summary>
    private static string ReadText(string path, Log log)
    {
        try
        {
            return File.Exists(path) ? File.ReadAllText(path) : "";
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            log.JournalUnwritable("the stop deadline", failure.Message);
            return "";
        }
    }

    private static string PathIn(string directory) => Path.Combine(directory, "stop-deadline");

    private void WriteForever()
    {
        while (true)
        {
            StopPromise promise;
            lock (_gate)
            {
                _isWriting = false;
                Monitor.PulseAll(_gate);
                while (!_isNew)
                {
                    Monitor.Wait(_gate);
                }

                (promise, _isNew, _isWriting) = (_newest, false, true);
            }

            TryWrite(promise);
        }
    }

    /// <summary>One write of one length: whoever reads finds the old text or the new one.</summary>
    private void TryWrite(StopPromise promise)
    {
        try
        {
            string text = promise.ToText(_life!).PadRight(TextMax);
            using Microsoft.Win32.SafeHandles.SafeFileHandle file = File.OpenHandle(_path, FileMode.OpenOrCreate, FileAccess.Write);
            RandomAccess.Write(file, Encoding.ASCII.GetBytes(text), fileOffset: 0);
            _isFailing = false;
            if (!_isFlushBegun)
            {
                _isFlushBegun = true;
                new Thread(Flush) { IsBackground = true, Name = "stop deadline flush" }.Start();
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            if (!_isFailing)
            {
                _log.JournalUnwritable("the stop deadline", failure.Message);
            }

            _isFailing = true;
        }
    }

    /// <summary>One text must survive a power loss. Without it, the next guard cannot tell that the machine has booted.</summary>
    private void Flush()
    {
        try
        {
            using Microsoft.Win32.SafeHandles.SafeFileHandle file =
                File.OpenHandle(_path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
            RandomAccess.FlushToDisk(file);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            _log.JournalUnwritable("the stop deadline", failure.Message);
        }
    }

    /// <summary>
    /// This start of this system: the kernel's, and that of its first process, which is another for each life of a container. Null where /proc shows other
    /// processes than this one's.
    /// </summary>
    private static string? SystemLife()
    {
        try
        {
            bool isOurs = new FileInfo("/proc/self").LinkTarget == Environment.ProcessId.ToString(CultureInfo.InvariantCulture);
            string stat = File.ReadAllText("/proc/1/stat");
            // The 22nd field; the second may hold spaces, and ends with the last bracket.
            string began = stat[(stat.LastIndexOf(')') + 2)..].Split(' ')[19];
            return isOurs ? $"{File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim()} {began}" : null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
