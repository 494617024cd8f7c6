namespace Quorate.Executor.Service.Sessions;

/// <summary>Identifies this boot of the machine. The start time of the first process tells the starts of a container apart.</summary>
internal static class MachineBoot
{
    /// <summary>The position of a process's start time in <c>/proc/PID/stat</c>, counted from the field after its name.</summary>
    private const int StartTimeField = 19;

    public static string Read()
    {
        string stat = File.ReadAllText("/proc/1/stat");
        string started = stat[(stat.LastIndexOf(')') + 2)..].Split(' ')[StartTimeField];
        return $"{File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim()} {started}";
    }

    /// <summary>In the form that heartbeats carry; null if <c>/proc</c> hides it, in which case a drill says so.</summary>
    public static string? Find()
    {
        try
        {
            return Read().Replace(' ', '.');
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
