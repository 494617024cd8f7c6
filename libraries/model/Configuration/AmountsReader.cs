using System.Collections.Immutable;
using System.Xml.Linq;

namespace Quorate.Model.Configuration;

/// <summary>Reads <c>capacity</c> and <c>uses</c>.</summary>
internal sealed class AmountsReader(ImmutableArray<ClusterNode> nodes, ProblemList problems)
{
    private readonly Dictionary<string, long> _offered = nodes.SelectMany(node => node.Capacity?.Pairs ?? [])
        .GroupBy(pair => pair.Name).ToDictionary(same => same.Key, same => same.Max(pair => pair.Value));

    private readonly Dictionary<string, Amounts> _known = [];

    public static Amounts? CapacityOf(XElement node, ProblemList problems) => Read(node, "capacity", node.Text("capacity"), problems);

    /// <summary>Equal texts give one instance.</summary>
    public Amounts? UsesOf(XElement service, string? text)
    {
        if (text is null || Read(service, "uses", text, problems) is not { } uses)
        {
            return null;
        }

        IEnumerable<string> reported = uses.AsksLibvirt ? ["memory"] : [];
        foreach (string name in uses.Pairs.Select(pair => pair.Name).Union(reported).Where(name => !_offered.ContainsKey(name)))
        {
            problems.Warning(ProblemCode.BadAmounts, service, $"no node has {name} in its capacity, so that amount limits nothing");
        }

        foreach ((string name, long value) in uses.Pairs.Where(pair => pair.Value > _offered.GetValueOrDefault(pair.Name, long.MaxValue)))
        {
            problems.Warning(ProblemCode.BadAmounts, service, $"no node offers {name}={value}, so {service.Label()} cannot start");
        }

        return _known.TryAdd(text, uses) ? uses : _known[text];
    }

    private static Amounts? Read(XElement element, string attribute, string? text, ProblemList problems)
    {
        Amounts? amounts = text is null ? null : Amounts.Parse(text);
        if (text is not null && (amounts is null || (amounts.AsksLibvirt && element.Name != "vm")))
        {
            problems.Error(ProblemCode.BadAmounts, element,
                $"{attribute}=\"{text}\" is not a list of distinct names with whole numbers, such as \"cpu=4 memory=8192\"; it is ignored");
            return null;
        }

        return amounts;
    }
}
