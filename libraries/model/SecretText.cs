using System.Text;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Quorate.Model;

/// <summary>Recognizes and masks passwords and similar values.</summary>
public static partial class SecretText
{
    /// <summary>The attribute of a resource that lists those of its attributes that are secret, whatever their names.</summary>
    internal const string Mark = "__masked";

    private const string Masked = "***";

    /// <summary>A shorter secret is masked only as a whole word, because it also occurs inside ordinary words.</summary>
    private const int DistinctiveLength = 4;

    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;

    /// <summary>The secrets in an attribute: its whole value if the name suggests one, otherwise any embedded credentials.</summary>
    public static IEnumerable<string> Of(string name, string value) =>
        IsSecret(name)
            ? [value]
            : Embedded().Matches(value).Select(match => match.Groups["secret"].Value.Trim('"', '\''))
                .SelectMany(secret => new[] { secret, secret.Split(',', ';', '&')[0] });

    /// <summary>The secrets in an attribute of <c>cluster.conf</c>. The <c>token</c> of <c>totem</c> is a time.</summary>
    public static IEnumerable<string> Of(XAttribute attribute) =>
        attribute.Parent is not { Name.LocalName: not "totem" } element ? []
        : MarkedIn(element).Contains(attribute.Name.LocalName) ? [attribute.Value]
        : Of(attribute.Name.LocalName, attribute.Value);

    /// <summary>Masks the known secrets, assignments such as <c>password=x</c>, and credentials in URLs and HTTP headers.</summary>
    public static string Mask(string text, IEnumerable<string> secrets) =>
        Replace(text, secrets.SelectMany(Spellings).Distinct().SelectMany(secret => Occurrences(text, secret)));

    internal static string[] MarkedIn(XElement element) =>
        element.Attribute(Mark)?.Value.Split([' ', ','], StringSplitOptions.RemoveEmptyEntries) ?? [];

    internal static bool IsSecret(string name) => SecretName().IsMatch(name) && !IsLocation(name);

    /// <summary>True for a name such as <c>token_file</c>, whose value says where a secret is.</summary>
    internal static bool IsLocation(string name) => LocationName().IsMatch(name);

    /// <summary>True for a name such as <c>passwd_script</c>, whose file or program supplies a secret.</summary>
    internal static bool IsSourceOfSecret(string name) =>
        SecretName().IsMatch(name) && IsLocation(name) && !name.EndsWith("timeout", StringComparison.OrdinalIgnoreCase);

    /// <summary>Replaces ranges of a text, and any embedded credentials. Overlapping ranges get the mask of the first.</summary>
    internal static string Replace(string text, IEnumerable<(int Index, int Length, string Mask)> known)
    {
        // All ranges are found in the original text: masking one secret first could hide the label of another.
        IEnumerable<(int Index, int Length, string Mask)> ranges =
            known.Concat(Embedded().Matches(text).Select(match => (match.Groups["secret"].Index, match.Groups["secret"].Length, Masked)));
        StringBuilder masked = new();
        int end = 0;
        foreach ((int index, int length, string mask) in ranges.OrderBy(range => range.Index))
        {
            if (index >= end)
            {
                masked.Append(text, end, index - end).Append(mask);
            }

            end = Math.Max(end, index + length);
        }

        return masked.Append(text, end, text.Length - end).ToString();
    }

    private static IEnumerable<(int Index, int Length, string Mask)> Occurrences(string text, string secret) =>
        (secret.Length >= DistinctiveLength ? Regex.Matches(text, Regex.Escape(secret)) : Word().Matches(text))
            .Where(match => match.Value == secret).Select(match => (match.Index, match.Length, Masked));

    /// <summary>Each line as it is, in a URL, and as <c>set -x</c> quotes it.</summary>
    private static IEnumerable<string> Spellings(string secret) =>
        PlainText.Lines(secret).Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .SelectMany(line => new[] { line, Uri.EscapeDataString(line), line.Replace("'", @"'\''", StringComparison.Ordinal) });

    [GeneratedRegex("passw|passphrase|secret|token|credential|community|(key|cookie|(?<!by)pass|pwd?|psk|(^|[_-])(pin|kg))$", Options)]
    private static partial Regex SecretName();

    [GeneratedRegex("(file|path|dir|script|timeout)$", Options)]
    private static partial Regex LocationName();

    [GeneratedRegex(@"[^\s""'=:,;.()]+")]
    private static partial Regex Word();

    [GeneratedRegex(
        """
        (?<before>
            ((?<!/)passw(or)?d|passphrase|secret|token|(api|access|secret|private)[_-]?key|(_|;\x20?)pwd|(\b|_)pass)
                ["']?\x20*(=>(?=[\x20"'])|[=:])\x20*
            | --(passw(or)?d|secret|token)\x20+
            | authorization:\x20?(basic|bearer)\x20)
        (?<secret>"(\\.|[^"\\\n])*"|"[^"\n]*"|'[^'\n]*'(\\''[^'\n]*')*|\S+)
        | (?<before>(?<quote>["'])\w*(passw(or)?d|passphrase|secret|token|_key|_pass)=)(?<secret>[^"'\s]+\x20[^"'\n]*\k<quote>\S*)
        | (?<before>\buser(name)?=[^\s,;%]+%)(?<secret>[^\s,]+)
        | (?<before>://[^\s:/@]*:)(?<secret>[^\s/]+)(?=@)
        """,
        Options | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Embedded();
}
