using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using System.Threading.Channels;
using Quorate.Contracts.Catalogue;
using Quorate.Hosting.Files;
using Quorate.Rmtab.Service.MountPoints;

namespace Quorate.Cli.Faces.Clurmtabd;

/// <summary>Keeps the copy of one mount point's clients up to date until it is told to end, or the file system is unmounted.</summary>
/// <remarks>
/// Source: rgmanager.md 7.4 and 7.5. The file <c>.clumanager/pid</c> names who keeps the mount point: scripts end it by that, and an earlier daemon that finds
/// another's number there ends by itself.
/// </remarks>
internal sealed class ClurmtabdDaemon : IDisposable
{
    /// <summary>The line that says that the tables are complete and signals are heard.</summary>
    public const string Ready = "clurmtabd: ready";

    private const int Notice = (int)MessageSeverity.Notice;
    private const int Debug = 7;

    // .NET has no names for these two; it takes the system's numbers, which are the same on x86 and ARM.
    private const PosixSignal User1 = (PosixSignal)10;
    private const PosixSignal User2 = (PosixSignal)12;

    private readonly IMountPoint _mountPoint;
    private readonly ClurmtabdOptions _options;
    private readonly ClurmtabdLog _log;
    private readonly Channel<PosixSignal> _signals = Channel.CreateUnbounded<PosixSignal>();
    private readonly PosixSignalRegistration[] _registrations;
    private TimeSpan _pollInterval;
    private bool _isNamed;

    /// <summary>Hears signals from now on.</summary>
    public ClurmtabdDaemon(IMountPoint mountPoint, ClurmtabdOptions options, ClurmtabdSettings settings, ClurmtabdLog log)
    {
        (_mountPoint, _options, _log) = (mountPoint, options, log);
        _pollInterval = PollInterval(settings);
        PosixSignal[] heard = [PosixSignal.SIGTERM, PosixSignal.SIGQUIT, PosixSignal.SIGINT, PosixSignal.SIGHUP, User1, User2];
        _registrations = [.. heard.Select(signal => PosixSignalRegistration.Create(signal, context =>
        {
            context.Cancel = true;
            _signals.Writer.TryWrite(signal);
        }))];
    }

    private string PidFile => Path.Combine(_mountPoint.Path, ".clumanager", "pid");

    /// <summary>Returns when the work is over.</summary>
    public async Task RunAsync()
    {
        await WritePidAsync();
        await Console.Error.WriteLineAsync(Ready);
        bool isEnding = false;
        while (!isEnding)
        {
            PosixSignal? signal = await NextSignalAsync();
            isEnding = signal is PosixSignal.SIGTERM or PosixSignal.SIGQUIT;
            if (signal is PosixSignal.SIGHUP)
            {
                await RereadSettingsAsync();
            }

            if (!isEnding && FindSuccessor() is { } successor)
            {
                await _log.SayAsync(Notice, $"Process {successor} has taken over {_mountPoint.Path}.");
                return;
            }

            KeepingResult result = _mountPoint.Synchronize();
            if (result.IsUnmounted || IsGone())
            {
                await _log.SayAsync(Notice, $"{_mountPoint.Path} is no longer mounted.");
                return;
            }

            await _log.SayNewAsync(result.Raised);
            if (result.IsChanged)
            {
                await _log.SayAsync(Debug, $"{_mountPoint.Path} has {result.State.Clients.Counts.Length} clients now.");
            }
        }
    }

    public void Dispose()
    {
        foreach (PosixSignalRegistration registration in _registrations)
        {
            registration.Dispose();
        }
    }

    /// <summary>Only what is surely not there: a disk that does not answer now may do so at the next look.</summary>
    private bool IsGone()
    {
        try
        {
            return FileStatus.Of(_mountPoint.Path) is null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private TimeSpan PollInterval(ClurmtabdSettings settings) =>
        TimeSpan.FromSeconds(_options.PollSeconds ?? settings.PollSeconds ?? ClurmtabdSettings.PollSecondsDefault);

    /// <summary>Null when the time to the next look is up.</summary>
    private async Task<PosixSignal?> NextSignalAsync()
    {
        using CancellationTokenSource pause = new(_pollInterval);
        try
        {
            return await _signals.Reader.ReadAsync(pause.Token);
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    private async Task RereadSettingsAsync()
    {
        try
        {
            ClurmtabdSettings settings = ClurmtabdSettings.Read(_options.SettingsFile);
            _pollInterval = PollInterval(settings);
            await _log.SetLevelAsync(settings.LogLevel);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            await _log.SayAsync((int)MessageSeverity.Warning,
                $"Cannot read {_options.SettingsFile}; keeping the previous settings: {SystemError.TextOf(failure)}");
        }
    }

    private async Task WritePidAsync()
    {
        try
        {
            // Replaced and not written over: clients may write to an exported file system, and lay a link there.
            DurableFile.Replace(
                PidFile, Encoding.ASCII.GetBytes(Environment.ProcessId.ToString(CultureInfo.InvariantCulture)), UnixFileMode.UserRead | UnixFileMode.UserWrite);
            _isNamed = true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            await _log.SayAsync(CatalogueMessage.RmtabPidNotWritten);
            await _log.SayAsync(
                (int)MessageSeverity.Warning,
                $"{PidFile}: {SystemError.TextOf(failure)}. Scripts cannot find this process, and a forced "
                + $"unmount may kill it before its last write.");
        }
    }

    /// <summary>The process that took the mount point over from this one; null while nobody did, and where that cannot be known.</summary>
    private int? FindSuccessor()
    {
        if (!_isNamed)
        {
            return null; // What stands there is older than this process.
        }

        try
        {
            // A named pipe, which a client may have laid there, would be waited for without end.
            return FileStatus.Of(PidFile, isLinkFollowed: false) is { IsRegular: true }
                && int.TryParse(File.ReadAllText(PidFile), out int keeper) && keeper != Environment.ProcessId && Path.Exists($"/proc/{keeper}") ? keeper : null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
