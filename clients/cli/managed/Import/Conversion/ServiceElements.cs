using System.Xml.Linq;
using Quorate.Cli.Import.Cib;

namespace Quorate.Cli.Import.Conversion;

/// <summary>Writes the <c>rm</c> element.</summary>
internal sealed class ServiceElements(
    CibDocument cib, List<ImportedService> services, NodeChoice choice, Capacities capacities, ImportReport report)
{
    private readonly List<XElement> _dependencies = [];
    private readonly int[] _priorities = [.. services.Select(PriorityOf).Distinct().OrderDescending()];

    public XElement Create(bool canFence)
    {
        List<XNode> elements = [.. services.SelectMany(service => (XNode[])[ConfText.Comment(Origin(service)), Create(service, canFence)])];
        long[] intervals =
        [
            .. services.SelectMany(service => service.Members).SelectMany(member => member.Operations)
                .Where(operation => operation.IsCheck).Select(check => (long)check.Interval.TotalMilliseconds),
        ];
        int poll = ((int[])[10, 5]).FirstOrDefault(seconds => intervals.All(interval => interval % (seconds * 1000) == 0), 1);
        return new(
            "rm", poll == 10 ? null : new XAttribute("status_poll_interval", poll),
            cib.Properties.Flag("stop-all-resources") == true ? new XAttribute("disabled", 1) : null,
            choice.Domains.Count == 0 ? null : new XElement("failoverdomains", choice.Domains),
            elements,
            _dependencies.Count == 0 ? null : new XElement("dependencies", _dependencies));
    }

    private static int PriorityOf(ImportedService service) => service.Members.Max(member => member.Meta.Score("priority") ?? 0);

    private static string Origin(ImportedService service) =>
        $"From {string.Join(", ", service.Members.Select(member => member.Top).Distinct().Select(top => $"{top.Kind} {top.Id}"))}.";

    private XElement Create(ImportedService service, bool canFence)
    {
        XElement element = new(service.Main.Name.Type, new XAttribute("name", service.Id), capacities.Of(service));
        bool notifies = service.CloneOf?.Meta.Flag("notify") ?? false;
        element.SetAttributeValue("promotable", service.Primary is null ? null : 1);
        element.SetAttributeValue("notify", notifies == service.Primary is not null ? null : notifies ? 1 : 0);
        foreach (Placed placed in new[] { service.Main, service.Primary }.OfType<Placed>())
        {
            choice.Apply(placed, element);
            AddLinks(placed, element);
        }

        element.SetAttributeValue("autostart", service.IsStopped || service.Members.Any(MetaFindings.IsUnmanaged) ? 0 : null);
        element.SetAttributeValue("priority", _priorities.Length > 1 ? Array.IndexOf(_priorities, PriorityOf(service)) + 1 : null);
        new RecoverySettings(service, element, report).Apply(canFence);
        MetaFindings.Report(service, cib, report);
        if (service.Guest is { } guest)
        {
            GuestElement.Fill(element, guest, cib, report);
            new ResourceElement(guest, report).AddActions(element);
        }
        else
        {
            element.Add(service.Members.Select(member => new ResourceElement(member, report).Create()));
        }

        return element;
    }

    private void AddLinks(Placed placed, XElement element)
    {
        // The attribute says the same as a target if it follows a clone, or requires a service.
        if (!placed.IsPrimary && placed.Links is [{ IsNeed: true } only] && only.Follows == only.Target.Service.CloneOf is not null)
        {
            element.SetAttributeValue("depend", only.Name);
            element.SetAttributeValue("depend_mode", only.Require == "start" ? "soft" : null);
        }
        else if (placed.Links.Count > 0)
        {
            _dependencies.Add(new("dependency", new XAttribute("name", placed.Name.Value), placed.Links.Select(link => new XElement(
                "target", new XAttribute("name", link.Name), link.Require is { } require ? new XAttribute("require", require) : null,
                link.Colocate is { } colocate ? new XAttribute("colocate", colocate) : null))));
        }
    }
}
