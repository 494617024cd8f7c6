using System.Xml.Linq;
using Quorate.Contracts;
using Quorate.Model.Configuration;

namespace Quorate.Model.Editing;

/// <summary>Adds, changes and removes services and virtual machines in the text of a <c>cluster.conf</c>.</summary>
public static class ServiceEdits
{
    /// <summary>Appends a service without resources, or a <c>vm</c>.</summary>
    public static EditResult Add(string text, ServiceName name, IReadOnlyList<Assignment> assignments) => EditResult.Of(text, root =>
    {
        XElement rm = root.Section("rm");
        return name.Type is not ("service" or "vm" or "clone")
            ? $"{name.Type} is not a service type; use NAME, vm:NAME, clone:NAME or service:{name}"
            : rm.Service(name) is not null ? $"{name} already exists; change it with `quorate service set`"
            : Assignment.Apply(rm.Append(name.Type, name.Name), assignments);
    });

    /// <summary>Changes the attributes of a service.</summary>
    public static EditResult Set(string text, ServiceName name, IReadOnlyList<Assignment> assignments) => EditResult.Of(text, root =>
        root.Section("rm").Service(name) is { } service ? ResourceEdits.Set(service, assignments) : root.Section("rm").NoService(name));

    /// <summary>Removes a service with its resources and its own dependencies. Shared definitions remain.</summary>
    public static EditResult Remove(string text, ServiceName name) => EditResult.Of(text, root =>
    {
        XElement rm = root.Section("rm");
        if (rm.Service(name) is not { } service)
        {
            return rm.NoService(name);
        }

        service.Remove();
        IEnumerable<XElement> dependencies = rm.Elements("dependencies").Elements("dependency");
        dependencies.Where(dependency => IsNamedBy(dependency, "name")).Remove();
        string?[] dependents =
        [
            .. rm.Services().Where(other => IsNamedBy(other.Definition(), "depend")).Select(EditedElements.FullName),
            .. dependencies.Where(other => other.Elements().Any(target => IsNamedBy(target, "name"))).Select(other => other.Text("name")),
        ];
        return dependents.Length == 0 ? null : $"{name} is a dependency of {string.Join(", ", dependents)}; remove the dependency first";

        bool IsNamedBy(XElement element, string attribute) => element.Text(attribute) is { } value && ServiceName.Parse(value) == name;
    });
}
