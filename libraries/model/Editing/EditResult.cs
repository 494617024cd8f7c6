using System.Xml;
using System.Xml.Linq;
using Quorate.Model.Configuration;

namespace Quorate.Model.Editing;

/// <summary>The result of editing a <c>cluster.conf</c>. The text is not yet validated, and keeps its <c>config_version</c>.</summary>
/// <param name="Text">The edited text, or the original if the edit was refused.</param>
/// <param name="Refusal">Why the edit is impossible; null on success.</param>
public sealed record EditResult(string Text, string? Refusal = null)
{
    /// <summary>Runs an edit, which changes the root element and returns null, or returns a refusal.</summary>
    internal static EditResult Of(string text, Func<XElement, string?> edit)
    {
        try
        {
            SourceDocument document = new(ConfigurationText.Normalize(text));
            return edit(document.Root) is { } refusal ? new(text, refusal) : new(document.Save());
        }
        catch (XmlException invalid)
        {
            return new(text, $"invalid name or value: {invalid.Message.TrimEnd('.')}");
        }
    }
}
