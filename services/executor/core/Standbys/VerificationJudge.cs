using System.Text.RegularExpressions;

namespace Quorate.Executor.Core.Standbys;

/// <summary>Interprets a verification. Its output can quote a password, so only paths and line numbers are repeated.</summary>
/// <param name="isOnStorage">True for a path that leads to a file system which the cluster mounts.</param>
/// <param name="isFileName">False for a word that only looks like a path.</param>
/// <param name="addresses">Those that the cluster moves.</param>
internal sealed partial class VerificationJudge(Predicate<string> isOnStorage, Predicate<string> isFileName, IEnumerable<string> addresses)
{
    /// <summary>The exit status of the sandbox if it could not be set up.</summary>
    public const int NoSandbox = 125;

    private const int NotFound = 127;
    private const int PlacesMax = 3;

    private static readonly string[] Causes =
        ["No such file or directory", "Permission denied", "Too many levels of symbolic links", "host not found", "syntax error"];

    /// <param name="command">The whole command line.</param>
    /// <param name="isDefault">False if the configuration names the command. Its arguments may then be secret.</param>
    /// <param name="code">Null if it did not end in time.</param>
    /// <param name="output">Standard output and error.</param>
    public (bool? HasPassed, string Reason) Decide(string command, bool isDefault, int? code, string output)
    {
        string name = isDefault ? $"`{command}`" : "its verify command";
        string errors = string.Join('\n', output.Split('\n').Where(line => !Harmless().IsMatch(line)));
        return code switch
        {
            0 => (true, $"{name} succeeds"),
            null => (null, $"{name} did not end in time"),
            NoSandbox => (null, $"{name} cannot be isolated on this node"),
            NotFound when isDefault => (null, $"{name} is not installed"),
            _ when NeedIn(isDefault ? errors : $"{errors}\n{command}") is { } need => OwnErrors(errors) is [_, ..] own
                ? (false, $"{name} exits with status {code}{Describe(own)}") : (null, $"{name} needs {need}"),
            NotFound => (false, $"{name} calls a program that is not installed"),
            _ => (false, $"{name} exits with status {code}{Describe(errors)}"),
        };
    }

    /// <summary>What a standby lacks, according to the text; null if it names nothing of that kind.</summary>
    private string? NeedIn(string text) =>
        Place().Matches(text).Any(place => isOnStorage(PathOf(place))) ? "the service's storage"
        : Has(text, "Cannot assign requested address") || Address().Matches(text).Any(word => addresses.Contains(word.Value))
            ? "the service's address"
        : Has(text, "Read-only file system") ? "to write" : null;

    /// <summary>
    /// The messages that the standby's lack of something does not explain. A summary or a stack trace can follow any error, so a message
    /// counts only if it names a mistake, another line of a file, or a configuration file that cannot be read.
    /// </summary>
    private string OwnErrors(string errors)
    {
        ILookup<bool, string> isExplained =
            MessageEnd().Split(errors).ToLookup(message => NeedIn(message) is not null && !Mistake().IsMatch(message));
        HashSet<string> explained = [.. isExplained[true].SelectMany(PlacesIn).Select(Describe)];
        return string.Join('\n',
            from message in isExplained[false]
            let first = message.Split('\n')[0]
            let places = PlacesIn(first).Where(place => !explained.Contains(Describe(place)))
            where Mistake().IsMatch(message) || (Failure().IsMatch(first) && places.Any(place => place.Groups["line"].Success))
                || (CauseIn(first) is not null && places.Any(place => PathText.IsWithin(PathOf(place), "/etc")))
            select message);
    }

    private IEnumerable<Match> PlacesIn(string text) =>
        Place().Matches(text).Where(place => isFileName(PathOf(place)) && !isOnStorage(PathOf(place)));

    private string Describe(string errors) =>
        string.Concat(PlacesIn(errors).DistinctBy(PathOf).Take(PlacesMax)
            .Select((place, index) => $"{(index == 0 ? " at" : ",")} {Describe(place)}"))
        + (CauseIn(errors) is { } cause ? $" ({cause})" : "");

    private static string? CauseIn(string text) => Array.Find(Causes, cause => Has(text, cause));

    private static bool Has(string text, string words) => text.Contains(words, StringComparison.OrdinalIgnoreCase);

    private static string PathOf(Match place) => place.Groups["path"].Value.TrimEnd('.');

    private static string Describe(Match place) =>
        place.Groups["line"] is { Success: true } line ? $"{PathOf(place)}:{line}" : PathOf(place);

    /// <summary>A warning, or a setting that <c>testparm</c> or <c>postconf</c> prints.</summary>
    [GeneratedRegex(@"\[(\w+:)?(warn|notice|warning)\]|\bwarning:|^(\t[\w :]+|\w+) = ", RegexOptions.IgnoreCase)]
    private static partial Regex Harmless();

    /// <summary>A message continues after a colon, and in indented lines.</summary>
    [GeneratedRegex(@"(?<!: *)\n(?![ \t])")]
    private static partial Regex MessageEnd();

    /// <summary>Apache also calls a missing file a syntax error, so those words are not among these.</summary>
    [GeneratedRegex(@"\bunknown (directive|keyword|option)\b|\binvalid command\b", RegexOptions.IgnoreCase)]
    private static partial Regex Mistake();

    [GeneratedRegex(
        @"\b(error|emerg|alert|fatal|unknown|unrecognized|invalid|(un)?expected|missing|bad|failed)\b", RegexOptions.IgnoreCase)]
    private static partial Regex Failure();

    [GeneratedRegex(@"(line (?<line>\d{1,7}) of )?(?<![\w/:.@])(?<path>/[\w.@+-][\w./@+-]{0,200})((:|,? line |"" line )(?<line>\d{1,7}))?")]
    private static partial Regex Place();

    [GeneratedRegex(@"\d+(\.\d+){3}|[0-9a-f]{0,4}(:[0-9a-f]{0,4}){2,7}")]
    private static partial Regex Address();
}
