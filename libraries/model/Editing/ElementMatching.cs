using System.Xml.Linq;

namespace Quorate.Model.Editing;

/// <summary>Finds the same element in two versions of a <c>cluster.conf</c>, by its type and name.</summary>
internal static class ElementMatching
{
    /// <summary>The root, without the version number, which always differs.</summary>
    /// <exception cref="System.Xml.XmlException">The text is not well-formed.</exception>
    public static XElement Parse(string text)
    {
        XElement root = new SourceDocument(Configuration.ConfigurationText.Normalize(text)).Root;
        root.SetAttributeValue("config_version", null);
        return root;
    }

    /// <summary>True for a section in which the order of the children has no meaning.</summary>
    public static bool IsUnordered(XElement element) =>
        element.Name.LocalName is "cluster" or "rm" or "resources" or "failoverdomains" or "fencedevices" or "dependencies";

    public static bool AreEqual(XElement? left, XElement? right) => left is null || right is null ? left == right
        : left.Name == right.Name && left.Attributes().Count() == right.Attributes().Count()
            && left.Attributes().All(attribute => right.Attribute(attribute.Name)?.Value == attribute.Value)
            && left.Elements().Count() == right.Elements().Count()
            && left.Elements().Zip(right.Elements(), AreEqual).All(isEqual => isEqual);

    public static OrderedDictionary<string, XElement> ChildrenOf(XElement parent)
    {
        OrderedDictionary<string, XElement> children = [];
        Dictionary<string, int> counts = [];
        foreach (XElement child in parent.Elements())
        {
            string name = Describe(child);
            children.Add($"{name} {counts[name] = counts.GetValueOrDefault(name) + 1}", child);
        }

        return children;
    }

    public static string? IdentityOf(XElement element) =>
        (string?)(element.Attribute("ref") ?? element.Attribute(element.Type()?.Primary.Name ?? "name"));

    public static string Describe(XElement element) =>
        IdentityOf(element) is { } name ? $"<{element.Name}> \"{name}\"" : $"<{element.Name}>";
}
