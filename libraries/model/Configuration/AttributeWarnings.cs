using System.Xml.Linq;

namespace Quorate.Model.Configuration;

/// <summary>The warnings about ignored input. None is an error, so that a stored configuration stays usable after an upgrade.</summary>
internal static class AttributeWarnings
{
    /// <summary>The value is left out, because it may be a password.</summary>
    public static void Unknown(this ProblemList problems, XAttribute attribute, IEnumerable<string> known) => problems.Warning(
        ProblemCode.UnknownAttribute,
        attribute,
        $"{attribute.Parent?.Label()}: unknown attribute {attribute.Name} is ignored{NearestName.Hint(attribute.Name.LocalName, known)}");

    public static void NoEffect(this ProblemList problems, XAttribute attribute, string reason) => problems.Warning(
        ProblemCode.IneffectiveAttribute, attribute, $"{attribute.Parent?.Label()}: {attribute.Name} has no effect: {reason}");

    public static void NoEffect(this ProblemList problems, XElement element, string reason) =>
        problems.Warning(ProblemCode.NotYetUsed, element, $"{element.Label()} has no effect: {reason}");

    public static void BadValue(this ProblemList problems, XAttribute attribute, string fault, string code = ProblemCode.BadValue) =>
        problems.Warning(code, attribute, $"{attribute.Parent?.Label()}: {attribute.Name}=\"{attribute.Value}\" {fault}");
}
