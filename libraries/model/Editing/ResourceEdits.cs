using System.Xml.Linq;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Model.Editing;

/// <summary>Adds, changes and removes resources in the text of a <c>cluster.conf</c>.</summary>
public static class ResourceEdits
{
    /// <summary>Appends a resource of a built-in type or the OCF agent <c>PROVIDER:TYPE</c>. Its default name is the service's.</summary>
    public static EditResult Add(string text, ResourceScope scope, string type, IReadOnlyList<Assignment> assignments) =>
        scope.Edit(text, null, parent => Add(parent, scope.Service?.Name, type, assignments));

    /// <summary>Changes a resource. Through a reference it changes the definition, unless that has other uses.</summary>
    public static EditResult Set(string text, ResourceScope scope, string resource, IReadOnlyList<Assignment> assignments) =>
        scope.Edit(text, resource, element => Set(element, assignments));

    /// <summary>Removes a resource, a reference, or an unused shared definition.</summary>
    public static EditResult Remove(string text, ResourceScope scope, string resource, bool isRecursive) =>
        scope.Edit(text, resource, element =>
        {
            if (element.Uses() is { Length: > 0 } uses)
            {
                return $"{element.FullName()} is used by {uses.Select(use => use.Service).FullNames()}; remove it there first";
            }

            if (!isRecursive && element.Descendants().Where(child => child.Name != "action").FullNames() is { Length: > 0 } children)
            {
                return $"{element.FullName()} contains {children}; use --recursive to remove them too";
            }

            element.Remove();
            return null;
        });

    internal static string? Add(XElement parent, string? defaultName, string type, IReadOnlyList<Assignment> assignments)
    {
        string? agent = AgentDescriptions.OcfName(type);
        if (ResourceTypeCatalog.BuiltIn.FindInAnyCase(agent is null ? type : "ocf") is not { } known)
        {
            return AgentDescriptions.UnknownType(type);
        }

        XElement resource = parent.Append(known.Name);
        if (!assignments.Any(assignment => assignment.Name == "ref"))
        {
            resource.SetAttributeValue("name", known.Primary.Name == "name" ? defaultName : null);
            resource.SetAttributeValue("agent", agent);
        }

        string? refusal = Assignment.Apply(resource, assignments);
        if (known.Agent is { Class: AgentClass.Systemd } && !assignments.Any(given => given.Name is "ref" or ReservedUnits.Attribute))
        {
            resource.SetAttributeValue(ReservedUnits.Attribute, "1");
        }

        return refusal;
    }

    internal static string? Set(XElement element, IReadOnlyList<Assignment> assignments)
    {
        XElement definition = element.Definition();
        (XElement Service, XElement Reference)[] uses = definition.Uses();
        ILookup<bool, Assignment> ofReference = assignments.ToLookup(assignment => element != definition
            && assignment.Name != SecretText.Mark
            && (assignment.Name == "ref" || assignment.Name.StartsWith("__", StringComparison.Ordinal)
                || (assignment.Value is null && element.Attribute(XNamespace.None + assignment.Name) is not null)));
        if (element != definition && ofReference[false].Any())
        {
            if (uses.Length > 1)
            {
                return $"{element.FullName()} is shared by {uses.Select(use => use.Service).FullNames()}; "
                    + "use --shared instead of the service to change it everywhere";
            }

            if (assignments.Any(assignment => assignment.Name == "ref"))
            {
                return "change ref and the attributes of the shared resource in separate commands";
            }
        }

        string? refusal = Assignment.Apply(definition, ofReference[false]);
        foreach ((_, XElement reference) in uses.Where(use => use.Reference.Definition() != definition))
        {
            // The value that identified the definition has changed.
            reference.SetAttributeValue("ref", definition.ShortName() ?? reference.Text("ref"));
        }

        return refusal ?? Assignment.Apply(element, ofReference[true]);
    }
}
