using System.Text.RegularExpressions;

namespace Quorate.Model;

/// <summary>Makes text from other programs safe to print.</summary>
public static partial class PlainText
{
    /// <summary>Removes terminal escape sequences and replaces control characters. Line breaks become line feeds.</summary>
    public static string Lines(string text) =>
        Control().Replace(EscapeSequence().Replace(text, "").ReplaceLineEndings("\n").Replace('\t', ' '), "\uFFFD");

    /// <summary>As <see cref="Lines"/>, with spaces for line breaks.</summary>
    public static string Line(string text) => Lines(text).Replace('\n', ' ');

    /// <summary>Shortens text to at most <paramref name="length"/> characters, at least 4, including a final <c>...</c>.</summary>
    public static string Shorten(string text, int length) =>
        text.Length <= length ? text : $"{text[..(length - (char.IsLowSurrogate(text[length - 3]) ? 4 : 3))]}...";

    [GeneratedRegex(@"\e(\[[0-?]*[ -/]*[@-~]|\][^\a\e\n]*(\a|\e\\)|\(B)")]
    private static partial Regex EscapeSequence();

    /// <summary>Includes the characters that reorder bidirectional text.</summary>
    [GeneratedRegex(@"[\p{Cc}\u202A-\u202E\u2066-\u2069-[\n]]")]
    private static partial Regex Control();
}
