using System.Text.RegularExpressions;
using System.Xml;

namespace Quorate.Model.Configuration;

/// <summary>Describes an XML syntax error without quoting the file.</summary>
/// <remarks>
/// The parser's messages quote the text at the error, which is often the rest of a password with an unescaped character. They only
/// select one of the fixed descriptions here, so an unknown message cannot disclose anything either.
/// </remarks>
internal static partial class XmlErrorText
{
    private const string Escapes = "in a value, write &amp; for &, &lt; for < and &quot; for \"";

    private static readonly (string Sign, string Text)[] Descriptions =
    [
        (BoundedXml.TooDeep, BoundedXml.TooDeep),
        ("Root element is missing", "there is no root element"),
        ("multiple root elements", "there is a second root element"),
        ("root level is invalid", "there is text outside the root element"),
        ("Unexpected end of file", "the file ends inside an element or comment"),
        ("unclosed literal string", "a value has no closing quotation mark"),
        ("Unexpected end tag", "an end tag has no start tag"),
        ("duplicate attribute name", "an element has the same attribute twice"),
        ("invalid attribute character", $"a value contains < or has no closing quotation mark; {Escapes}"),
        ("entity", "an & begins no known entity; write &amp; for &"),
        ("expected token is ';'", "an & begins no known entity; write &amp; for &"),
        ("is an invalid character", "there is a character that XML does not allow"),
        ("undeclared prefix", "a name has an undeclared namespace prefix"),
        ("XML comment cannot contain", "a comment contains -- or ends with -"),
        ("XML declaration", "the XML declaration is invalid or is not at the start of the file"),
        ("MaxCharactersInDocument", "the file is too long"),
    ];

    public static string Of(XmlException error)
    {
        string text = UnclosedTag().Match(error.Message) is { Success: true } tag
            ? $"an end tag does not match the start tag in line {tag.Groups[1].Value}"
            : Descriptions.FirstOrDefault(known => error.Message.Contains(known.Sign, StringComparison.OrdinalIgnoreCase)).Text
                ?? $"a tag is malformed; attributes have the form name=\"value\", and {Escapes}";
        return error.LinePosition > 0 ? $"{text} (column {error.LinePosition})" : text;
    }

    [GeneratedRegex(@"start tag on line (\d+) position \d+ does not match")]
    private static partial Regex UnclosedTag();
}
