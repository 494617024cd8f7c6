using System.Text;
using System.Text.Unicode;

namespace Quorate.Model.Configuration;

/// <summary>Turns the bytes of a <c>cluster.conf</c> into text: UTF-8 unless a byte order mark or the XML declaration says otherwise.</summary>
/// <remarks>Source: XML 1.0, 4.3.3 and appendix F.</remarks>
public static class ConfigurationText
{
    private const int DeclarationBytesMax = 256;

    /// <summary>Decodes a whole file.</summary>
    /// <param name="bytes">Its content.</param>
    /// <param name="text">The text, as <see cref="Normalize"/> returns it; empty when there is a problem.</param>
    /// <returns>Null, or the problem: an unknown encoding, or bytes that are invalid in the encoding.</returns>
    public static ConfigProblem? Decode(byte[] bytes, out string text)
    {
        text = "";
        string name = EncodingName(bytes);
        if (Named(name, DecoderFallback.ExceptionFallback) is not { } encoding)
        {
            int line = 1 + bytes.AsSpan(0, bytes.AsSpan().IndexOf("<?xml"u8)).Count((byte)'\n');
            return Problem(line, $"the encoding \"{name}\" is not known; save the file as UTF-8");
        }

        try
        {
            text = Normalize(encoding.GetString(bytes));
            return null;
        }
        catch (DecoderFallbackException exception)
        {
            string before = Replacing(name).GetString(bytes, 0, Math.Clamp(exception.Index, 0, bytes.Length));
            return Problem(
                1 + before.AsSpan().Count('\n'),
                $"there are bytes that are not {encoding.WebName}, nothing was read; save the file as UTF-8, "
                + "or declare its encoding, such as <?xml version=\"1.0\" encoding=\"windows-1252\"?>");
        }
    }

    /// <summary>Decodes a file for a server, which a stray byte in a comment must not keep from starting.</summary>
    /// <returns>The text, with U+FFFD for invalid bytes. The reader warns about each attribute that has one.</returns>
    public static string DecodeLeniently(byte[] bytes) => Normalize(Replacing(EncodingName(bytes)).GetString(bytes));

    /// <summary>Removes a byte order mark, and moves leading white space behind the XML declaration, which keeps line numbers.</summary>
    /// <returns>A text that any XML parser accepts, including that of a node that is not yet upgraded.</returns>
    public static string Normalize(string text)
    {
        text = text.TrimStart('\uFEFF');
        ReadOnlySpan<char> rest = text.AsSpan().TrimStart(" \t\r\n");
        int blanks = text.Length - rest.Length;
        bool isDeclarationLate = blanks > 0 && rest is ['<', '?', 'x', 'm', 'l', ' ' or '\t' or '\r' or '\n', ..];
        int end = isDeclarationLate ? rest.IndexOf("?>", StringComparison.Ordinal) : -1;
        return end < 0 ? text : string.Concat(rest[..(end + 2)], text.AsSpan(0, blanks), rest[(end + 2)..]);
    }

    private static ConfigProblem Problem(int line, string text) => new(ConfigSeverity.Error, ProblemCode.NotWellFormed, line, text);

    private static string EncodingName(byte[] bytes) => bytes switch
    {
        [0xFF, 0xFE, 0, 0, ..] or [not 0, 0, 0, 0, ..] => "utf-32",
        [0, 0, 0xFE, 0xFF, ..] or [0, 0, 0, not 0, ..] => "utf-32BE",
        [0xFF, 0xFE, ..] or [not 0, 0, ..] => "utf-16",
        [0xFE, 0xFF, ..] or [0, not 0, ..] => "utf-16BE",
        // Editors and `quorate config show` write UTF-8 and keep the old declaration. Following it would rename services.
        _ when !Ascii.IsValid(bytes) && Utf8.IsValid(bytes) => "utf-8",
        // A declaration that is readable byte by byte is not in UTF-16 or UTF-32, whatever it says.
        _ => DeclaredEncoding(bytes) is { } name && !name.StartsWith("utf", StringComparison.OrdinalIgnoreCase) ? name : "utf-8",
    };

    private static Encoding Replacing(string name) => Named(name, new DecoderReplacementFallback("\uFFFD")) ?? Encoding.UTF8;

    private static Encoding? Named(string name, DecoderFallback fallback)
    {
        name = name.ToLowerInvariant()
            .Replace("cp125", "windows-125", StringComparison.Ordinal)
            .Replace("latin-", "latin", StringComparison.Ordinal)
            .Replace("iso8859", "iso-8859", StringComparison.Ordinal);
        try
        {
            return CodePagesEncodingProvider.Instance.GetEncoding(name, EncoderFallback.ExceptionFallback, fallback)
                ?? Encoding.GetEncoding(name, EncoderFallback.ExceptionFallback, fallback);
        }
        catch (Exception unknown) when (unknown is ArgumentException or NotSupportedException)
        {
            return null;
        }
    }

    /// <summary>What <c>encoding="..."</c> in the XML declaration says; null without one.</summary>
    private static string? DeclaredEncoding(byte[] bytes)
    {
        ReadOnlySpan<byte> content = bytes.AsSpan().TrimStart(" \t\r\n"u8);
        string start = Encoding.Latin1.GetString(content[..Math.Min(content.Length, DeclarationBytesMax)]);
        int end = start.IndexOf("?>", StringComparison.Ordinal);
        int at = start.IndexOf("encoding", StringComparison.Ordinal);
        if (!start.StartsWith("<?xml", StringComparison.Ordinal) || at < 0 || at > end)
        {
            return null;
        }

        return start[at..end].Split('"', '\'') is [_, var name, ..] ? name : null;
    }
}
