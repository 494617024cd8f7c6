using System.Xml.Linq;
using Quorate.Cli.Import.Cib;

namespace Quorate.Cli.Import.Conversion;

/// <summary>Reports each element and attribute that the conversion has not read, unless it is known to have no effect.</summary>
internal sealed class UnreadParts(CibDocument cib, ImportReport report)
{
    /// <summary>These have an effect only through what they contain, or through their id.</summary>
    private static readonly HashSet<string> Containers =
    [
        "crm_config", "cluster_property_set", "nodes", "node", "resources", "group", "clone", "master", "operations", "constraints",
        "instance_attributes", "meta_attributes", "utilization", "attributes", "rsc_defaults", "op_defaults", "fencing-topology",
        "resource_set", "resource_ref", "rule", "tags", "tag", "obj_ref", "alerts", "acls", "rsc_order", "rsc_location", "rsc_colocation",
    ];

    private readonly HashSet<string?> _templates = [.. cib.Configuration.Descendants("primitive").Select(each => each.Text("template"))];

    /// <summary>Call this last.</summary>
    public void Report()
    {
        Stack<XElement> open = new(cib.Configuration.Elements().Reverse());
        while (open.TryPop(out XElement? element))
        {
            if (!Usage.IsMarked(element) && (element.Name != "template" || _templates.Contains(element.Id())) && Check(element))
            {
                element.Elements().Reverse().ToList().ForEach(open.Push);
            }
        }
    }

    /// <summary>Only the outermost rule of a location has a score.</summary>
    private static bool IsIdleScore(XAttribute given) =>
        given.Name == "score" && given.Parent is { Name.LocalName: "rule", Parent.Name.LocalName: not "rsc_location" };

    /// <summary>False if the whole element was reported.</summary>
    private bool Check(XElement element)
    {
        string id = (element.AncestorsAndSelf().FirstOrDefault(each => each.Attribute("id") is not null) ?? element).Id();
        XAttribute[] attributes =
            [.. element.Attributes().Where(given => given.Name != "id" && given.Name != "description" && !given.IsNamespaceDeclaration)];
        if (!Containers.Contains(element.Name.ToString()) && !attributes.Any(Usage.IsMarked))
        {
            report.Differs(id, $"<{element.Name.LocalName}> in <{element.Parent?.Name.LocalName}> is not converted");
            return false;
        }

        foreach (XAttribute unread in attributes.Where(given => !Usage.IsMarked(given) && !IsIdleScore(given)))
        {
            report.Differs(id, $"the attribute {unread.Name.LocalName} of <{element.Name.LocalName}> is not converted");
        }

        if (cib.Resolve(element) is null)
        {
            report.Differs(id, $"its reference to {element.Text("id-ref")} is broken, and is left out");
        }

        return true;
    }
}
