namespace Quorate.Cli.Faces;

/// <summary><c>clulog [-m NAME] -s SEVERITY "text"</c>: a script's line in the system's log.</summary>
/// <remarks>Source: rgmanager.md 5.3. logger(1) of util-linux writes the line. The exit code is 0 whatever happens, as it was.</remarks>
internal static class ClulogFace
{
    private const string Daemon = "rgmanager";
    private const string Usage = "usage: clulog [-m name] -s severity \"message text\"";
    private const string SeverityDefault = "info";

    /// <summary>Runs the tool.</summary>
    public static async Task<int> RunAsync(IReadOnlyList<string> args, CancellationToken cancellation)
    {
        (IReadOnlyList<(char Letter, string Value)> options, IReadOnlyList<string> words) = ShortOptions.Read(args, "m:s:l:h");
        if (options.Any(option => option.Letter is 'h' or ShortOptions.Unknown) || words.Count == 0)
        {
            Console.Error.WriteLine(Usage);
            return 0;
        }

        string name = options.LastOrDefault(option => option.Letter == 'm').Value ?? Daemon;
        string severity = SeverityOf(options.LastOrDefault(option => option.Letter is 's' or 'l').Value ?? "");
        await SystemLog.WriteAsync(Daemon, severity, Line(name, words), cancellation);
        return 0;
    }

    /// <summary>The line as the log gets it: with the name of whoever writes, unless the daemon itself does.</summary>
    public static string Line(string name, IReadOnlyList<string> words) =>
        name == Daemon ? string.Join(' ', words) : $"[{name}] {string.Join(' ', words)}";

    /// <summary>A severity by name or number; <c>info</c> for anything else.</summary>
    public static string SeverityOf(string typed) => SystemLog.FindSeverity(typed) is { } number ? SystemLog.Severities[number] : SeverityDefault;
}
