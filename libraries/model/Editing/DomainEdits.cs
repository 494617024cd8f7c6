using System.Xml.Linq;
using Quorate.Model.Configuration;

namespace Quorate.Model.Editing;

/// <summary>Adds, changes and removes failover domains in the text of a <c>cluster.conf</c>.</summary>
/// <remarks>Members are given as <c>NODE</c> or <c>NODE:PRIORITY</c>. In an ordered domain the default priority is the position.</remarks>
public static class DomainEdits
{
    private const string Member = "failoverdomainnode";

    /// <summary>Appends a domain.</summary>
    public static EditResult Add(string text, string name, IReadOnlyList<string> members, IReadOnlyList<Assignment> assignments) =>
        EditResult.Of(text, root => Domains(root).Any(domain => domain.Text("name") == name)
            ? $"failover domain {name} already exists; change it with `quorate domain set`"
            : Set(root.Section("rm").Section("failoverdomains").Append("failoverdomain", name), members, assignments));

    /// <summary>Changes a domain's attributes, and replaces its members if any are given.</summary>
    public static EditResult Set(string text, string name, IReadOnlyList<string> members, IReadOnlyList<Assignment> assignments) =>
        Edit(text, name, domain => Set(domain, members, assignments));

    /// <summary>Removes a domain that no service uses.</summary>
    public static EditResult Remove(string text, string name) => Edit(text, name, domain =>
    {
        string users = domain.Ancestors("rm").SelectMany(EditedElements.Services)
            .Where(service => service.Definition().Text("domain") == name).FullNames();
        domain.Remove();
        return users.Length == 0 ? null : $"failover domain {name} is used by {users}; change that first with `quorate service set`";
    });

    private static IEnumerable<XElement> Domains(XElement root) =>
        root.Elements("rm").Elements("failoverdomains").Elements("failoverdomain");

    private static EditResult Edit(string text, string name, Func<XElement, string?> edit) => EditResult.Of(text, root =>
        Domains(root).FirstOrDefault(domain => domain.Text("name") == name) is { } found
            ? edit(found)
            : $"failover domain {name} does not exist{NearestName.Hint(name, Domains(root).Select(domain => domain.Text("name") ?? ""))}");

    private static string? Set(XElement domain, IReadOnlyList<string> members, IReadOnlyList<Assignment> assignments)
    {
        string? refusal = Assignment.Apply(domain, assignments);
        if (refusal is not null || members.Count == 0)
        {
            return refusal;
        }

        bool isOrdered = BooleanText.Parse(domain.Text("ordered") ?? "0") == true;
        // The name of a node can be an IPv6 address.
        HashSet<string?> nodes = [.. domain.Ancestors().Elements("clusternodes").Elements().Select(node => node.Text("name"))];
        List<XElement> unlisted = [.. domain.Elements(Member)];
        foreach ((int index, string member) in members.Index())
        {
            int colon = nodes.Contains(member) ? -1 : member.LastIndexOf(':');
            if (colon >= 0 && !isOrdered)
            {
                return $"the priority in {member} has no effect without ordered=1";
            }

            string name = colon < 0 ? member : member[..colon];
            XElement element = unlisted.Find(old => old.Text("name") == name) ?? domain.Append(Member, name);
            unlisted.Remove(element);
            if (isOrdered)
            {
                element.SetAttributeValue("priority", colon < 0 ? index + 1 : member[(colon + 1)..]);
            }
        }

        unlisted.Remove();
        return null;
    }
}
