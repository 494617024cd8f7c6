namespace Quorate.Executor.Guard.Agents;

/// <summary>Turns the <c>file</c> of a script resource into a command, as the shell did for rgmanager's <c>script.sh</c>.</summary>
internal static class InitScript
{
    /// <summary>Where the script may be, in search order.</summary>
    public static string[] Candidates(string file) => PathsOf(WordsOf(file)[0]);

    /// <summary>The command up to the action. Nothing in <paramref name="file"/> is evaluated as shell.</summary>
    /// <param name="file">As configured.</param>
    /// <param name="path">The candidate that exists.</param>
    public static string[] Command(string file, string path) => LacksInterpreterLine(path)
        ? [File.Exists("/bin/bash") ? "/bin/bash" : "/bin/sh", path, .. WordsOf(file)[1..]]
        : [path, .. WordsOf(file)[1..]];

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
