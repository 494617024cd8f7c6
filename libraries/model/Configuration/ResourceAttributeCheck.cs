using System.Xml.Linq;
using Quorate.Model.Resources;

namespace Quorate.Model.Configuration;

/// <summary>Reports the attributes of resources that are unknown, or have no effect where they are written.</summary>
internal sealed class ResourceAttributeCheck(ResourceTypeCatalog types, ProblemList problems)
{
    private enum Place
    {
        Defaults,
        Shared,
        Root,
        Child,
    }

    public void Check(XElement rm)
    {
        CheckDefaults(rm.Elements("resource-defaults").Elements());
        CheckResources(rm.Elements("resources").Elements(), Place.Shared);
        CheckResources(rm.Elements(), Place.Root);
    }

    private void CheckDefaults(IEnumerable<XElement> elements)
    {
        HashSet<string> seen = new(StringComparer.Ordinal);
        foreach (XElement element in elements)
        {
            if (types.Find(element.Name.LocalName) is not { } type)
            {
                MissingResources.ReportUnknownType(element, types, problems);
            }
            else if (!seen.Add(type.Name))
            {
                problems.NoEffect(element, "only the first element of a type in <resource-defaults> is read");
            }
            else
            {
                CheckAttributes(element, type, Place.Defaults);
                foreach (XElement child in element.Elements())
                {
                    problems.NoEffect(child, "<resource-defaults> sets attributes only");
                }
            }
        }
    }

    private void CheckResources(IEnumerable<XElement> elements, Place place)
    {
        foreach (XElement element in elements)
        {
            if (types.FindInAnyCase(element.Name.LocalName) is not { } type)
            {
                continue;
            }

            CheckAttributes(element, type, place);
            foreach (XElement action in element.Elements("action"))
            {
                CheckAction(action);
            }

            CheckResources(element.Elements(), Place.Child);
        }
    }

    private void CheckAction(XElement action)
    {
        SchemaCheck.Check(action, ClusterSchema.Action, problems);
        if (action.Text("name") is null or "status" or "monitor")
        {
            return;
        }

        foreach (XAttribute attribute in action.Attributes())
        {
            if (attribute is { Name.LocalName: "depth" or "interval", Value: not ("" or "0" or "*") })
            {
                problems.NoEffect(attribute, "only status checks have a depth and an interval");
            }
        }
    }

    private void CheckAttributes(XElement element, ResourceType type, Place place)
    {
        SchemaCheck.CheckText(element, problems);
        foreach (XAttribute attribute in element.Attributes().Where(attribute => !attribute.IsNamespaceDeclaration))
        {
            string name = attribute.Name.ToString();
            ResourceParameter? parameter = type.Parameters.FirstOrDefault(known => known.Name == name);
            bool isOfTree = name == "ref" || ClusterSchema.TreeAttributes.Contains(name);
            bool isOfAgent = type.AcceptsAnyAttribute && !name.StartsWith('_') && !ClusterSchema.TreeAttributes.Contains($"__{name}");
            if (parameter is null && !isOfTree && !isOfAgent)
            {
                problems.Unknown(attribute, [.. type.Parameters.Select(known => known.Name), .. ClusterSchema.TreeAttributes, "ref"]);
            }
            else if ((isOfTree ? WhyUnusedInTree(element, name, place) : WhyUnused(element, parameter, place)) is { } reason)
            {
                problems.NoEffect(attribute, reason);
            }
            else
            {
                AttributeValues.Check(attribute, type.Name, problems);
            }
        }
    }

    private static string? WhyUnused(XElement element, ResourceParameter? parameter, Place place) => (place, parameter) switch
    {
        (Place.Root or Place.Child, _) when element.Text("ref") is not null => "it is beside ref; set it on the definition in <resources>",
        (Place.Defaults, null or { IsPrimary: true } or { IsUnique: true } or { IsRequired: true }) =>
            "it cannot have a default; set it on each resource",
        (Place.Child, { Name: "domain" or "autostart" or "exclusive" or "recovery" or "depend" or "depend_mode" }
            or { Name: "max_restarts" or "restart_expire_time" or "on_stop_failure" }) when element.Name == "vm" =>
            "this guest is part of a service; set it on the service",
        _ => parameter?.NoEffect,
    };

    private static string? WhyUnusedInTree(XElement element, string name, Place place) => (place, name) switch
    {
        (Place.Shared, "__trust_stop") => null,
        (_, SecretText.Mark) => WhyUnused(element, parameter: null, place),
        (Place.Defaults or Place.Shared, _) => "it is read only where a service uses the resource",
        _ when !IsSet(element, name) => null,
        (Place.Root, "__independent_subtree") => "it applies to resources inside a service",
        (Place.Root, "__max_restarts" or "__restart_expire_time") => $"it applies to resources inside a service; use {name[2..]}",
        (_, "__max_failures" or "__failure_expire_time") when element.Name == "service" =>
            "a service has no status check of its own; set it on a resource",
        (_, "__max_restarts") => Needs(element, "__independent_subtree") ?? Needs(element, "__restart_expire_time"),
        (_, "__restart_expire_time") => Needs(element, "__independent_subtree") ?? Needs(element, "__max_restarts"),
        (_, "__max_failures") => Needs(element, "__failure_expire_time"),
        (_, "__failure_expire_time") => Needs(element, "__max_failures"),
        _ => null,
    };

    private static string? Needs(XElement element, string other) => IsSet(element, other) ? null : $"{other} must also be set, above 0";

    private static bool IsSet(XElement element, string name) =>
        element.Text(name) is { } text && BooleanText.Parse(text) != false && DurationText.Parse(text) != TimeSpan.Zero;
}
