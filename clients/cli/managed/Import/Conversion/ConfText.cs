using System.Text;
using System.Xml;
using System.Xml.Linq;
using Quorate.Model;

namespace Quorate.Cli.Import.Conversion;

/// <summary>Formats the output.</summary>
internal static class ConfText
{
    private const int Width = 130;

    public static XComment Comment(string text) => new($" {Safe(PlainText.Line(text))} ");

    /// <summary>The file, with the findings that change behavior in its first comment.</summary>
    public static string Of(XElement cluster, IEnumerable<Finding> findings)
    {
        string[] lines = [.. findings.Where(finding => finding.Kind != FindingKind.Note).SelectMany(finding => Wrap(finding.ToString()))];
        XComment header = lines.Length == 0 ? Comment("Imported from Pacemaker.")
            : new($"\n  Imported from Pacemaker. Review before use:\n\n{Safe(string.Join('\n', lines))}\n");
        StringBuilder text = new();
        using (XmlWriter writer = XmlWriter.Create(text, new() { Indent = true, OmitXmlDeclaration = true }))
        {
            new XDocument(header, cluster).Save(writer);
        }

        return text.Append('\n').ToString();
    }

    /// <summary>A comment cannot have two hyphens in a row. A shell removes the backslash from a copied command.</summary>
    private static string Safe(string text) => text
        .Replace("--", @"-\-", StringComparison.Ordinal).Replace("--", @"-\-", StringComparison.Ordinal).Replace('\uFFFD', '?');

    private static IEnumerable<string> Wrap(string text)
    {
        StringBuilder line = new(" ");
        foreach (string word in text.Split(' '))
        {
            if (line.Length + word.Length > (word == "quorate" ? Width / 2 : Width))
            {
                yield return line.ToString();
                line.Clear().Append("   ");
            }

            line.Append(' ').Append(word);
        }

        yield return line.ToString();
    }
}
