using System.Globalization;
using System.Xml.Linq;
using Quorate.Cli.Import.Cib;
using Quorate.Model.Configuration;

namespace Quorate.Cli.Import.Conversion;

/// <summary>Converts utilization into <c>capacity</c> and <c>uses</c>.</summary>
internal sealed class Capacities(CibDocument cib, List<ImportedService> services, ImportReport report)
{
    /// <summary>In Pacemaker, a node has nothing of an amount that it does not name.</summary>
    public XAttribute? Of(CibNode node) => Sum("capacity", node.Name, node.Utilization.Pairs.Concat(services
        .SelectMany(service => service.Members).SelectMany(member => member.Utilization.Pairs)
        .Where(_ => cib.UsesUtilization).Select(pair => pair with { Value = "0" })));

    public XAttribute? Of(ImportedService service)
    {
        XAttribute? uses = Sum("uses", service.Id, service.Members.SelectMany(member => member.Utilization.Pairs));
        if (uses is not null)
        {
            report.Differs("placement-strategy", "when room is short, a running service gives way only to one of a higher priority that "
                + "has no other node; Pacemaker also rearranges the others, and runs the part of a group that fits");
        }

        return uses;
    }

    private XAttribute? Sum(string attribute, string id, IEnumerable<NamedValue> given)
    {
        NamedValue[] pairs = [.. given];
        if (!cib.UsesUtilization && pairs.Length > 0)
        {
            report.Note(id, "its utilization has no effect without a placement-strategy");
            return null;
        }

        ILookup<bool, NamedValue> valid = pairs.ToLookup(pair => Amounts.Parse($"{pair.Name}={pair.Value}") is { Pairs: [var only] }
            && only.Name == pair.Name && pair.Value.All(char.IsAsciiDigit));
        foreach (NamedValue pair in valid[false])
        {
            report.Differs(pair.Id, "it counts as 0, because an amount needs a plain name and a whole number of 0 or more");
        }

        return !valid.Contains(true) ? null : new(attribute, string.Join(' ', valid[true].GroupBy(pair => pair.Name)
            .Select(same => $"{same.Key}={same.Sum(pair => long.Parse(pair.Value, CultureInfo.InvariantCulture))}")));
    }
}
