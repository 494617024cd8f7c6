using Quorate.Contracts;

namespace Quorate.Executor.Service.Sessions;

/// <summary>The state of a join with <c>--adopt</c>, which leaves an empty file <c>adopt</c> in the state directory.</summary>
/// <remarks>
/// The first executor writes the identity of the boot into the file. The adoption then survives a restart of Quorate, but not of the
/// machine: what runs after a later boot was started by that boot, and is a stray.
/// </remarks>
internal sealed class JoinAdoption(string stateDirectory, ILogger logger)
{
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

        (string written, string boot) = (File.ReadAllText(_file).Trim(), MachineBoot.Read());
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
