using System.Text.RegularExpressions;

namespace Quorate.Model;

/// <summary>Recognizes and masks passwords and similar values.</summary>
public static partial class SecretText
{
    private const string Masked = "***";

    /// <summary>A shorter secret is masked only as a whole word, because it also occurs inside ordinary words.</summary>
    private const int DistinctiveLength = 4;

    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;

    /// <summary>The secrets in an attribute: its whole value if the name suggests one, otherwise any embedded credentials.</summary>
    public static IEnumerable<string> Of(string name, string value) =>
        SecretName().IsMatch(name) && !LocationName().IsMatch(name)
            ? [value]
            : Embedded().Matches(value).Select(match => match.Groups["secret"].Value.Trim('"', '\''))
                .SelectMany(secret => new[] { secret, secret.Split(',', ';', '&')[0] });

    /// <summary>Masks the known secrets, assignments such as <c>password=x</c>, and credentials in URLs and HTTP headers.</summary>
    public static string Mask(string text, IEnumerable<string> secrets)
    {
        foreach (string secret in secrets.SelectMany(Spellings).Distinct().OrderByDescending(secret => secret.Length))
        {
            text = secret.Length >= DistinctiveLength
                ? text.Replace(secret, Masked, StringComparison.Ordinal)
                : Word().Replace(text, word => word.Value == secret ? Masked : word.Value);
        }

        return Embedded().Replace(text, "${before}" + Masked);
    }

    /// <summary>Each line as it is, in a URL, and as <c>set -x</c> quotes it.</summary>
    private static IEnumerable<string> Spellings(string secret) =>
        PlainText.Lines(secret).Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .SelectMany(line => new[] { line, Uri.EscapeDataString(line), line.Replace("'", @"'\''", StringComparison.Ordinal) });

    [GeneratedRegex("passw|passphrase|secret|token|credential|community|(key|(?<!by)pass|pwd?|psk|(^|[_-])pin)$", Options)]
    private static partial Regex SecretName();

    [GeneratedRegex("(file|path|dir|script|timeout)$", Options)]
    private static partial Regex LocationName();

    [GeneratedRegex(@"[^\s""'=:,;.()]+")]
    private static partial Regex Word();

    [GeneratedRegex(
        """
        (?<before>
            ((?<!/)passw(or)?d|passphrase|secret|token|(api|access|secret|private)[_-]?key|_pwd|(\b|_)pass)
                ["']?\x20*(=>(?=[\x20"'])|[=:])\x20*
            | --(passw(or)?d|secret|token)\x20+
            | authorization:\x20?(basic|bearer)\x20)
        (?<secret>"(\\.|[^"\\\n])*"|"[^"\n]*"|'[^'\n]*'(\\''[^'\n]*')*|\S+)
        | (?<before>://[^\s:/@]*:)(?<secret>[^\s/]+)(?=@)
        """,
        Options | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Embedded();
}
