using Quorate.Contracts;

namespace Quorate.Executor.Service.Sessions;

/// <summary>The state of a join with <c>--adopt</c>, which leaves an empty file <c>adopt</c> in the state directory.</summary>
/// <remarks>
/// The first executor writes the identity of the boot into the file. The adoption then survives a restart of Quorate, but not of the
/// machine: what runs after a later boot was started by that boot, and is a stray.
/// </remarks>
internal sealed class JoinAdoption(string stateDirectory, ILogger logger)
{
    /// <summary>The position of a process's start time in <c>/proc/PID/stat</c>, counted from the field after its name.</summary>
    private const int StartTimeField = 19;

    private readonly string _file = Path.Combine(stateDirectory, "adopt");

    /// <summary>True while the node reports running services instead of stopping them.</summary>
    public bool IsOpen { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>The services that run here outside cluster control; null for none.</summary>
    public IReadOnlyList<ServiceName>? Unmanaged { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Reads the file. Call it before the first heartbeat of an incarnation.</summary>
    public void Resume() => Access(() =>
    {
        if (!File.Exists(_file))
        {
            return;
        }

        (string written, string boot) = (File.ReadAllText(_file).Trim(), Boot());
        IsOpen = written.Length == 0 || written == boot;
        if (!IsOpen)
        {
            File.Delete(_file);
        }
        else if (written.Length == 0)
        {
            File.WriteAllText(_file, boot);
        }
    });

    public void End()
    {
        Access(() => File.Delete(_file));
        (IsOpen, Unmanaged) = (false, null);
    }

    /// <summary>The start time of the first process tells the lives of a container apart.</summary>
    private static string Boot()
    {
        string stat = File.ReadAllText("/proc/1/stat");
        string started = stat[(stat.LastIndexOf(')') + 2)..].Split(' ')[StartTimeField];
        return $"{File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim()} {started}";
    }

    private void Access(Action access)
    {
        try
        {
            access();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            logger.AdoptionFileFailed(_file, failure.Message);
        }
    }
}
