using System.Xml.Linq;

namespace Quorate.Model.Configuration;

/// <summary>Recognizes the elements that configure fence devices, even if they are misspelled or misplaced.</summary>
internal static class FenceElements
{
    public static bool Contains(XElement element) => element.AncestorsAndSelf().Select(outer => outer.Name.LocalName).Any(name =>
        name.Contains("fence", StringComparison.OrdinalIgnoreCase) || name.Contains("device", StringComparison.OrdinalIgnoreCase));

    /// <summary>Masks the names of an element and its children in a finding. Findings quote no other value of a fence device.</summary>
    public static string WithoutNames(string text, XElement element) => element.DescendantsAndSelf().Attributes()
        .Where(attribute => attribute is { Name.LocalName: "name" or "ref" or "address", Value.Length: > 0 })
        .OrderByDescending(attribute => attribute.Value.Length)
        .Aggregate(text, (masked, attribute) => masked.Replace($"\"{attribute.Value}\"", "\"***\"", StringComparison.Ordinal));
}
