using System.Xml.Linq;

namespace Quorate.Cli.Import.Cib;

/// <summary>One <c>nvpair</c>.</summary>
internal sealed record NamedValue(string Id, string Name, string Value);

/// <summary>Names with their values. The first pair of a name counts.</summary>
internal sealed class Options
{
    private readonly OrderedDictionary<string, NamedValue> _pairs = new(StringComparer.Ordinal);

    public Options(IEnumerable<NamedValue> pairs)
    {
        foreach (NamedValue pair in pairs)
        {
            _pairs.TryAdd(pair.Name, pair);
        }
    }

    public IEnumerable<NamedValue> Pairs => _pairs.Values;

    public string? this[string name] => Find(name)?.Value;

    /// <summary>Reads sets in the order of their scores, without those whose rule does not hold.</summary>
    public static Options Of(CibDocument cib, IEnumerable<XElement> sets, Func<XElement, bool> holds) => new(
        from set in sets.Select(cib.Resolve).OfType<XElement>()
        let score = CibText.Score(set.Text("score")) ?? 0
        where Applies(set, holds)
        orderby set.Id() == "cib-bootstrap-options" descending, score descending
        from given in set.Descendants("nvpair")
        let pair = cib.Resolve(given)
        let name = given.Text("name") ?? pair?.Text("name") ?? ""
        where pair?.Text("value") is { } value && !value.Equals("#default", StringComparison.OrdinalIgnoreCase)
        select new NamedValue(pair.Id(), name, pair.Text("value") ?? ""));

    /// <summary>The pair of the first of several spellings that is set.</summary>
    public NamedValue? Find(params string[] names) =>
        names.Select(name => _pairs.GetValueOrDefault(name)).FirstOrDefault(pair => pair is not null);

    public bool? Flag(params string[] names) => CibText.Boolean(Find(names)?.Value);

    public int? Score(params string[] names) => CibText.Score(Find(names)?.Value);

    public Options Then(Options defaults) => new(Pairs.Concat(defaults.Pairs));

    private static bool Applies(XElement set, Func<XElement, bool> holds)
    {
        bool applies = !set.Elements("rule").Any() || set.Elements("rule").Any(holds);
        if (!applies)
        {
            Usage.Mark(set);
        }

        return applies;
    }
}
