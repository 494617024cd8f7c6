using System.Xml.Linq;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Model.Editing;

/// <summary>Finds and creates elements. Unlike the reader, it also finds broken ones, so that they can be corrected.</summary>
internal static class EditedElements
{
    public static XElement Append(this XElement parent, string tag, string? name = null)
    {
        XElement child = new(tag);
        child.SetAttributeValue("name", name);
        parent.Add(child);
        return child;
    }

    /// <summary>The child of that name, which is created if necessary.</summary>
    public static XElement Section(this XElement parent, string tag) => parent.Element(tag) ?? parent.Append(tag);

    public static ResourceType? Type(this XElement element) => ResourceTypeCatalog.BuiltIn.FindInAnyCase(element.Name.LocalName);

    public static IEnumerable<XElement> Services(this XElement rm) =>
        rm.Elements().Where(child => !ClusterSchema.ResourceManager.Children.Any(section => section.Name == child.Name.LocalName));

    public static XElement? Service(this XElement rm, ServiceName name) =>
        rm.Services().FirstOrDefault(service => service.FullName() == name.Value);

    public static string NoService(this XElement rm, ServiceName name) =>
        $"{name} does not exist{NearestName.Hint(name.Value, rm.Services().Select(FullName))}";

    /// <summary><c>TYPE:NAME</c>, as in status output.</summary>
    public static string FullName(this XElement element) => $"{element.Type()?.Name ?? element.Name.LocalName}:{element.ShortName()}";

    public static string? ShortName(this XElement element) =>
        element.Definition().Text(element.Type()?.Primary.Name ?? "name") ?? element.Text("ref") ?? element.Text("vmid");

    /// <summary>The shared resource that a reference resolves to; otherwise the element itself.</summary>
    public static XElement Definition(this XElement element)
    {
        if (element.Text("ref") is not { } reference || element.Type() is not { } type)
        {
            return element;
        }

        IEnumerable<XElement> shared = element.Ancestors("rm").Elements("resources").Elements(type.Name);
        return shared.FirstOrDefault(candidate => candidate.Text(type.Primary.Name) == reference)
            ?? shared.FirstOrDefault(candidate => type.Parameters
                .Any(parameter => parameter is { IsUnique: true, IsRequired: true } && candidate.Text(parameter.Name) == reference))
            ?? element;
    }

    /// <summary>The references to a shared resource, each with its service.</summary>
    public static (XElement Service, XElement Reference)[] Uses(this XElement definition) =>
    [
        .. from service in definition.Ancestors("rm").SelectMany(Services)
           from element in service.DescendantsAndSelf()
           where element != definition && element.Type()?.Name == definition.Name.LocalName && element.Definition() == definition
           select (service, element),
    ];

    public static string FullNames(this IEnumerable<XElement> elements) => string.Join(", ", elements.Select(FullName).Distinct());
}
