namespace Quorate.Machine.Service.Host;

/// <summary>Finds other cluster managers on this machine. Two would start the same services and fence the same nodes.</summary>
internal static class OtherClusters
{
    /// <summary>By the kernel's name of a process, which has at most 15 characters. Corosync alone manages nothing.</summary>
    private static readonly Dictionary<string, string> Products = new(StringComparer.Ordinal)
    {
        ["rgmanager"] = "rgmanager",
        ["clurgmgrd"] = "rgmanager",
        ["pacemakerd"] = "Pacemaker",
        ["pacemaker-contr"] = "Pacemaker",
        ["pacemaker-execd"] = "Pacemaker",
        ["pacemaker-remot"] = "Pacemaker Remote",
        ["pacemaker_remot"] = "Pacemaker Remote",
        ["crmd"] = "Pacemaker",
    };

    /// <summary>One problem for each manager that runs. Processes in containers belong to other machines.</summary>
    public static IEnumerable<string> Running(string processes = "/proc")
    {
        string? own = NamespaceOf(Path.Combine(processes, "self"));
        return Directory.EnumerateDirectories(processes).Where(directory => Path.GetFileName(directory).All(char.IsAsciiDigit))
            .Select(directory => ProductOf(directory, own)).OfType<string>().Distinct().Order(StringComparer.Ordinal)
            .Select(product => $"{product} is running, and would manage the same services; stop it on all machines (see migration.md)");
    }

    public static async Task WarnOfEnabledAsync(LocalMachine machine)
    {
        foreach (string unit in (string[])["pacemaker", "rgmanager"])
        {
            if (await machine.Units.IsEnabledAsync(unit))
            {
                machine.Host.Log(LogEvent.Warning, $"{unit} will start at the next boot; run systemctl disable {unit}");
            }
        }
    }

    private static string? ProductOf(string process, string? own)
    {
        try
        {
            return Products.GetValueOrDefault(File.ReadAllText(Path.Combine(process, "comm")).TrimEnd()) is { } product
                && NamespaceOf(process) == own ? product : null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null; // the process has ended
        }
    }

    private static string? NamespaceOf(string process) => new FileInfo(Path.Combine(process, "ns", "pid")).LinkTarget;
}
