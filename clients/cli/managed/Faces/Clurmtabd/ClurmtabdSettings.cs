using System.Globalization;

namespace Quorate.Cli.Faces.Clurmtabd;

/// <summary>What a hangup reads again: a file of lines <c>logLevel=notice</c> and <c>pollInterval=5</c>, the names that clumanager had for them.</summary>
/// <param name="LogLevel">As typed; null where the file does not say it.</param>
/// <param name="PollSeconds">From <see cref="PollSecondsMin"/> to <see cref="PollSecondsMax"/>, what is outside is moved to the nearest, as it was; null where the file does not say it.</param>
/// <remarks>Source: rgmanager.md 7.1.</remarks>
internal sealed record ClurmtabdSettings(string? LogLevel, int? PollSeconds)
{
    public const string DefaultFile = "/etc/default/clurmtabd";
    public const int PollSecondsMin = 1;
    public const int PollSecondsMax = 10;
    public const int PollSecondsDefault = 2;

    public static bool IsPollInRange(int seconds) => seconds is >= PollSecondsMin and <= PollSecondsMax;

    /// <summary>Reads a file; one that is not there says nothing.</summary>
    /// <exception cref="IOException">It is there, and cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">It may not be read, or is a directory.</exception>
    public static ClurmtabdSettings Read(string file) => Parse(Path.Exists(file) ? File.ReadAllLines(file) : []);

    /// <summary>Lines of other names, comments among them, say nothing; of several for one name the last counts.</summary>
    public static ClurmtabdSettings Parse(IEnumerable<string> lines)
    {
        ILookup<string, string> values = lines.Select(line => line.Split('=', 2, StringSplitOptions.TrimEntries)).Where(pair => pair.Length == 2)
            .ToLookup(pair => pair[0], pair => pair[1].Trim('"', '\''));
        return new ClurmtabdSettings(
            values["logLevel"].LastOrDefault(),
            int.TryParse(values["pollInterval"].LastOrDefault(), NumberStyles.None, CultureInfo.InvariantCulture, out int seconds)
                ? Math.Clamp(seconds, PollSecondsMin, PollSecondsMax)
                : null);
    }
}
