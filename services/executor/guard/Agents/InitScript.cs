namespace Quorate.Executor.Guard.Agents;

/// <summary>Turns the <c>file</c> of a script resource into a command, as the shell did for rgmanager's <c>script.sh</c>.</summary>
internal static class InitScript
{
    private const string SystemdHook = "/lib/lsb/init-functions.d/40-systemd";

    /// <summary>In order of precedence.</summary>
    private static readonly string[] UnitDirectories = ["/etc/systemd/system", "/run/systemd/system", "/lib/systemd/system"];

    /// <summary>Where the script may be, in search order.</summary>
    public static string[] Candidates(string file) => PathsOf(WordsOf(file)[0]);

    /// <summary>The command up to the action. Nothing in <paramref name="file"/> is evaluated as shell.</summary>
    /// <param name="file">As configured.</param>
    /// <param name="path">The candidate that exists.</param>
    public static string[] Command(string file, string path) => LacksInterpreterLine(path)
        ? [File.Exists("/bin/bash") ? "/bin/bash" : "/bin/sh", path, .. WordsOf(file)[1..]]
        : [path, .. WordsOf(file)[1..]];

    /// <summary>The masked unit that disables a script; null if there is none.</summary>
    /// <remarks>Debian's init-functions exit with 0 for every action if the unit with the script's name is masked.</remarks>
    public static string? MaskedUnit(string path)
    {
        string name = Path.GetFileName(path);
        string unit = $"{(name.EndsWith(".sh", StringComparison.Ordinal) ? name[..^".sh".Length] : name)}.service";
        try
        {
            bool isMasked = Directory.Exists("/run/systemd/system") && File.Exists(SystemdHook)
                && UnitDirectories.Select(directory => new FileInfo($"{directory}/{unit}")).FirstOrDefault(file => file.Exists)
                    is { LinkTarget: "/dev/null" };
            return isMasked && File.ReadLines(path).Any(LoadsInitFunctions) ? unit : null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The script may still be executable.
            return null;
        }
    }

    private static bool LoadsInitFunctions(string line) => line.Contains("/lib/init/init-d-script", StringComparison.Ordinal)
        || (line.Contains("/lib/lsb/init-functions", StringComparison.Ordinal) && !line.TrimStart().StartsWith('#'));

    /// <summary>Spaces belong to the file name, unless only the first word names a file: then the rest are arguments.</summary>
    private static string[] WordsOf(string file) =>
        !PathsOf(file).Any(File.Exists) && file.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [var first, ..] words
        && PathsOf(first).Any(File.Exists) ? words : [file];

    private static string[] PathsOf(string name) =>
        name.StartsWith('/') ? [name]
        : name.Contains('/') ? [$"/{name}", $"/etc/init.d/{name}"]
        : [$"/etc/init.d/{name}", .. AgentRunner.SearchPath.Split(':').Select(directory => $"{directory}/{name}")];

    private static bool LacksInterpreterLine(string path)
    {
        try
        {
            Span<byte> start = stackalloc byte[4];
            using FileStream content = new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
            ReadOnlySpan<byte> read = start[..content.ReadAtLeast(start, start.Length, throwOnEndOfStream: false)];
            return !read.StartsWith("#!"u8) && !read.StartsWith("\u007fELF"u8);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // A script that locks itself cannot be opened here, but it can be executed.
            return false;
        }
    }
}
