using System.Xml.Linq;
using Quorate.Contracts;
using Quorate.Model.Configuration;

namespace Quorate.Model.Editing;

/// <summary>The part of the configuration in which a resource is added or looked up.</summary>
/// <param name="Service">Null for the shared definitions in <c>resources</c>.</param>
/// <param name="Parents">Enclosing resources, outermost first. Levels that are not needed to identify the last may be left out.</param>
public sealed record ResourceScope(ServiceName? Service, IReadOnlyList<string> Parents)
{
    /// <summary>Runs an edit on the named resource in this scope, or on the scope's own element if the name is null.</summary>
    internal EditResult Edit(string text, string? resource, Func<XElement, string?> edit) => EditResult.Of(text, root =>
    {
        XElement rm = root.Section("rm");
        if ((Service is { } service ? rm.Service(service) : rm.Section("resources")) is not { } element)
        {
            return rm.NoService(Service.GetValueOrDefault());
        }

        foreach (string name in Parents.Append(resource).OfType<string>())
        {
            XElement[] all = [.. element.Descendants().Where(child => child.Name != "action")];
            XElement[] found = Array.FindAll(all, child => child.FullName() == name || child.ShortName() == name);
            string place = Service is null ? "<resources>" : element.FullName();
            if (found is not [var only])
            {
                return found.Length == 0
                    ? $"{place} has no resource {name}{NearestName.Hint(name, all.Select(EditedElements.FullName))}"
                    : $"{name} matches {found.Length} resources in {place} ({found.FullNames()}); use TYPE:NAME or --parent to select one";
            }

            element = only;
        }

        return edit(element);
    });
}
