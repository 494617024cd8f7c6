using System.Globalization;
using System.Text.RegularExpressions;
using System.Xml;
using System.Xml.Linq;

namespace Quorate.Cli.Import.Cib;

internal enum Role
{
    Started,
    Promoted,
    Unpromoted,
    Stopped,
}

/// <summary>Reads Pacemaker's scores, booleans, roles, durations and patterns.</summary>
internal static partial class CibText
{
    public const int Infinity = 1_000_000;

    private static readonly TimeSpan DurationMax = TimeSpan.FromDays(3650);

    /// <summary>The caller must convert or report the value; see <see cref="Usage"/>.</summary>
    public static string? Text(this XElement element, string attribute) =>
        element.Attribute(attribute) is { } given ? Usage.Mark(given).Value : null;

    public static string Id(this XElement element) => element.Text("id") ?? element.Name.LocalName;

    /// <summary>Null if the text is not a score.</summary>
    public static int? Score(string? text) => text?.Trim().ToUpperInvariant() switch
    {
        "INFINITY" or "+INFINITY" or "INF" or "+INF" => Infinity,
        "-INFINITY" or "-INF" => -Infinity,
        var digits =>
            long.TryParse(digits, CultureInfo.InvariantCulture, out long score) ? (int)Math.Clamp(score, -Infinity, Infinity) : null,
    };

    /// <summary>A ban outweighs everything, and infinity any finite score.</summary>
    public static int Add(int left, int right) => Math.Min(left, right) <= -Infinity ? -Infinity
        : Math.Max(left, right) >= Infinity ? Infinity
        : Math.Clamp(left + right, -Infinity, Infinity);

    public static bool? Boolean(string? text) => text?.Trim().ToUpperInvariant() switch
    {
        "TRUE" or "YES" or "ON" or "Y" or "1" => true,
        "FALSE" or "NO" or "OFF" or "N" or "0" => false,
        _ => null,
    };

    public static Role RoleOf(string? text) => text?.Trim().ToUpperInvariant() switch
    {
        "MASTER" or "PROMOTED" => Role.Promoted,
        "SLAVE" or "UNPROMOTED" => Role.Unpromoted,
        "STOPPED" => Role.Stopped,
        _ => Role.Started,
    };

    /// <summary>A number with an optional unit, or an ISO 8601 duration. Null for anything else.</summary>
    public static TimeSpan? Duration(string? text)
    {
        text = text?.Trim() ?? "";
        if (Score(text) == Infinity && !char.IsAsciiDigit(text[^1]))
        {
            return DurationMax;
        }

        if (NumberAndUnit().Match(text) is not { Success: true } match)
        {
            return IsoDuration(text);
        }

        double seconds = double.Parse(match.Groups["number"].Value, CultureInfo.InvariantCulture)
            * match.Groups["unit"].Value.ToUpperInvariant() switch
            {
                "US" or "USEC" => 1e-6,
                "MS" or "MSEC" => 1e-3,
                ['M', ..] => 60,
                ['H', ..] => 3600,
                _ => 1,
            };
        return TimeSpan.FromSeconds(Math.Min(seconds, DurationMax.TotalSeconds));
    }

    /// <summary>A duration as <c>cluster.conf</c> has it.</summary>
    public static string Format(TimeSpan duration) => duration.Ticks % TimeSpan.TicksPerSecond == 0
        ? string.Create(CultureInfo.InvariantCulture, $"{(long)duration.TotalSeconds}s")
        : string.Create(CultureInfo.InvariantCulture, $"{(long)Math.Ceiling(duration.TotalMilliseconds)}ms");

    /// <summary>A POSIX extended expression; null if it is invalid. Matching takes linear time.</summary>
    public static Regex? Pattern(string text)
    {
        foreach ((string name, string set) in (ReadOnlySpan<(string, string)>)
            [("digit", "0-9"), ("alpha", "A-Za-z"), ("alnum", "0-9A-Za-z"), ("lower", "a-z"), ("upper", "A-Z"), ("xdigit", "0-9A-Fa-f")])
        {
            text = text.Replace($"[:{name}:]", set, StringComparison.Ordinal);
        }

        try
        {
            return text.Contains("[:", StringComparison.Ordinal) ? null : new(text, RegexOptions.NonBacktracking);
        }
        catch (Exception failure) when (failure is ArgumentException or NotSupportedException)
        {
            return null;
        }
    }

    public static bool IsAttributeName(string name) =>
        name.Length > 0 && XmlConvert.IsStartNCNameChar(name[0]) && name.All(XmlConvert.IsNCNameChar) && name != "xmlns";

    private static TimeSpan? IsoDuration(string text)
    {
        // Pacemaker needs the T only to tell minutes from months.
        if (text is ['P', .. var number, 'H' or 'S'] && number.All(char.IsAsciiDigit))
        {
            text = $"PT{text[1..]}";
        }

        try
        {
            return text.StartsWith('P') && XmlConvert.ToTimeSpan(text) is var duration ? duration < DurationMax ? duration : DurationMax
                : null;
        }
        catch (Exception failure) when (failure is FormatException or OverflowException)
        {
            return null;
        }
    }

    [GeneratedRegex(@"^(?<number>[0-9]{1,12}(\.[0-9]+)?) *(?<unit>|us|usec|ms|msec|s|secs?|seconds?|m|mins?|minutes?|h|hrs?|hours?)$",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex NumberAndUnit();
}
