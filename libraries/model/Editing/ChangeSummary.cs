using System.Xml;
using System.Xml.Linq;
using static Quorate.Model.Editing.ElementMatching;

namespace Quorate.Model.Editing;

/// <summary>Says in one line what a version of <c>cluster.conf</c> has changed.</summary>
/// <remarks>Observers read it, so it has no value of an attribute, except the name of a service, node, device or the like.</remarks>
internal static class ChangeSummary
{
    private const int ItemsMax = 3;
    private const int NameLengthMax = 40;

    /// <param name="before">The version that it replaced; null if there was none.</param>
    /// <param name="after">The version itself.</param>
    public static string Of(string? before, string after)
    {
        try
        {
            return before is null ? "the first version"
                : InSection(Parse(before), Parse(after)).ToArray() is [_, ..] changes ? Enumerate(changes, "; ")
                : "only comments, layout or order";
        }
        catch (XmlException)
        {
            return "cannot be compared with the version before";
        }
    }

    private static IEnumerable<string> InSection(XElement before, XElement after) =>
    [
        .. Attributes(before, after).ToArray() is [_, ..] own ? [$"changed {Tag(after)} ({Enumerate(own, ", ")})"] : (string[])[],
        .. Differing(before, after).SelectMany(pair => pair switch
        {
            _ when IsUnordered(pair.Either) || pair.Either.Name == "clusternodes" =>
                InSection(pair.Old ?? new(pair.Either.Name), pair.New ?? new(pair.Either.Name)),
            ({ } old, { } changed, _) => [$"changed {Name(changed)} ({Enumerate([.. Details(old, changed).Distinct()], ", ")})"],
            _ => [$"{(pair.Old is null ? "added" : "removed")} {Name(pair.Either)}"],
        }),
    ];

    /// <summary>The attributes that differ, and the types of the nested elements that do.</summary>
    private static IEnumerable<string> Details(XElement before, XElement after, string prefix = "") => Attributes(before, after)
        .Select(name => prefix + name)
        .Concat(Differing(before, after).SelectMany(pair => pair is ({ } old, { } changed, _)
            ? Details(old, changed, $"{Tag(changed)} ") : [$"{Tag(pair.Either)} {(pair.Old is null ? "added" : "removed")}"]))
        .DefaultIfEmpty($"{prefix}order");

    private static IEnumerable<string> Attributes(XElement before, XElement after) =>
        from name in before.Attributes().Concat(after.Attributes()).Select(attribute => attribute.Name).Distinct()
        where before.Attribute(name)?.Value != after.Attribute(name)?.Value
        select Short(name.LocalName);

    private static IEnumerable<(XElement? Old, XElement? New, XElement Either)> Differing(XElement before, XElement after)
    {
        (OrderedDictionary<string, XElement> old, OrderedDictionary<string, XElement> present) = (ChildrenOf(before), ChildrenOf(after));
        return from key in present.Keys.Union(old.Keys)
               where !AreEqual(old.GetValueOrDefault(key), present.GetValueOrDefault(key))
               select (old.GetValueOrDefault(key), present.GetValueOrDefault(key), present.GetValueOrDefault(key) ?? old[key]);
    }

    private static string Name(XElement element) =>
        element.Attribute("name") is { } name ? $"{Tag(element)} {Short(name.Value)}" : Tag(element);

    private static string Tag(XElement element) => Short(element.Name.LocalName);

    private static string Short(string name) => PlainText.Shorten(PlainText.Line(name), NameLengthMax);

    private static string Enumerate(string[] items, string separator) =>
        string.Join(separator, items.Take(ItemsMax)) + (items.Length > ItemsMax ? $"{separator}and {items.Length - ItemsMax} more" : "");
}
