using System.Xml.Linq;
using Quorate.Model.Configuration;

namespace Quorate.Model.Editing;

/// <summary>A new value for an attribute.</summary>
/// <param name="Name">The attribute, not empty. <c>ACTION.timeout</c> and <c>ACTION.interval</c> refer to an action override.</param>
/// <param name="Value">Null removes the attribute.</param>
public sealed record Assignment(string Name, string? Value)
{
    /// <summary>True if readers must not see the value, even if the attribute's name does not suggest a secret.</summary>
    public bool IsSecret { get; init; }

    /// <summary>Applies assignments to an element. Returns the first refusal, or null.</summary>
    internal static string? Apply(XElement element, IEnumerable<Assignment> assignments) =>
        assignments.Select(assignment => assignment.Apply(element)).FirstOrDefault(refusal => refusal is not null);

    private string? Apply(XElement element)
    {
        if (Name.Split('.') is not [var action, ("timeout" or "interval") and var attribute])
        {
            return Set(element, Name);
        }

        XElement target = element.Elements("action").LastOrDefault(old => old.Text("name") == action && old.Text("depth") is null or "*")
            ?? element.Append("action", action);
        string? refusal = Set(target, attribute);
        if (target.Attribute("timeout") is null && target.Attribute("interval") is null)
        {
            target.Remove();
        }

        return refusal;
    }

    private string? Set(XElement element, string attribute)
    {
        XName name = XNamespace.None + attribute;
        if (Value is null && element.Attribute(name) is null)
        {
            return $"cannot unset {Name}: it is not set on {element.Label()}";
        }

        element.SetAttributeValue(name, Value);
        // The options of fence devices are never shown.
        if (IsSecret && element.Ancestors("rm").Any() && !SecretText.IsSecret(attribute))
        {
            element.SetAttributeValue(SecretText.Mark, string.Join(' ', SecretText.MarkedIn(element).Union([attribute])));
        }

        return null;
    }
}
