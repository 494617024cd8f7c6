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
        Match[] places = [.. Place().Matches(errors).Where(place => isFileName(PathOf(place)) || isOnStorage(PathOf(place)))];
        string asked = isDefault ? errors : $"{errors}\n{command}";
        return code switch
        {
            0 => (true, $"{name} succeeds"),
            null => (null, $"{name} did not end in time"),
            NoSandbox => (null, $"{name} cannot be isolated on this node"),
            NotFound when isDefault => (null, $"{name} is not installed"),
            _ when Place().Matches(asked).Any(place => isOnStorage(PathOf(place))) => (null, $"{name} needs the service's storage"),
            _ when Has(errors, "Cannot assign requested address") || Address().Matches(asked).Any(word => addresses.Contains(word.Value)) =>
                (null, $"{name} needs the service's address"),
            _ when Has(errors, "Read-only file system") => (null, $"{name} needs to write"),
            NotFound => (false, $"{name} calls a program that is not installed"),
            _ => (false, $"{name} exits with status {code}" + string.Concat(
                places.DistinctBy(PathOf).Take(PlacesMax).Select((place, index) => $"{(index == 0 ? " at" : ",")} {Describe(place)}"))
                + (Array.Find(Causes, cause => Has(errors, cause)) is { } found ? $" ({found})" : "")),
        };
    }

    private static bool Has(string text, string words) => text.Contains(words, StringComparison.OrdinalIgnoreCase);

    private static string PathOf(Match place) => place.Groups["path"].Value.TrimEnd('.');

    private static string Describe(Match place) =>
        place.Groups["line"] is { Success: true } line ? $"{PathOf(place)}:{line}" : PathOf(place);

    [GeneratedRegex(@"\[(warn|notice|warning)\]|\bwarning:", RegexOptions.IgnoreCase)]
    private static partial Regex Harmless();

    [GeneratedRegex(@"(line (?<line>\d{1,7}) of )?(?<![\w/:.@])(?<path>/[\w.@+-][\w./@+-]{0,200})((:|,? line |"" line )(?<line>\d{1,7}))?")]
    private static partial Regex Place();

    [GeneratedRegex(@"\d+(\.\d+){3}|[0-9a-f]{0,4}(:[0-9a-f]{0,4}){2,7}")]
    private static partial Regex Address();
}
