using System.Xml;
using System.Xml.Linq;
using Quorate.Model.Configuration;

namespace Quorate.Model.Editing;

/// <summary>Numbers an edited configuration.</summary>
/// <remarks>
/// An edit of version N is always N + 1. Because a scheduler accepts only a version above the active one, it refuses an edit that
/// another has overtaken.
/// </remarks>
public static class ConfigurationVersion
{
    /// <summary>Sets <c>config_version</c>. A text that is not well-formed is returned as it is, for the reader to report.</summary>
    public static string Set(string text, long version) => EditResult.Of(text, root =>
    {
        root.SetAttributeValue("config_version", version);
        return null;
    }).Text;

    /// <summary>True if two texts are equal except for <c>config_version</c>.</summary>
    public static bool IsOnlyDifference(string left, string right) => Set(left, 1) == Set(right, 1);

    /// <summary>True if two texts have the same elements in the same order, with the same attributes.</summary>
    /// <remarks><c>config_version</c>, comments, layout and the order of attributes do not count. A malformed text equals none.</remarks>
    public static bool HaveSameContent(string left, string right)
    {
        try
        {
            return Content(left).SequenceEqual(Content(right));
        }
        catch (XmlException)
        {
            return false;
        }
    }

    /// <summary>Each element with its number of children, which determines the tree, followed by its attributes.</summary>
    private static IEnumerable<(string Name, string? Value, int Children)> Content(string text)
    {
        XmlReaderSettings settings = new() { DtdProcessing = DtdProcessing.Prohibit, XmlResolver = null };
        XElement? root = BoundedXml.Load(ConfigurationText.Normalize(text), settings);
        root?.SetAttributeValue("config_version", null);
        return (root?.DescendantsAndSelf() ?? []).SelectMany(element => element.Attributes()
            .Select(attribute => (Name: attribute.Name.ToString(), (string?)attribute.Value, 0))
            .OrderBy(attribute => attribute.Name, StringComparer.Ordinal)
            .Prepend((element.Name.ToString(), null, element.Elements().Count())));
    }
}
