using System.Globalization;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Quorate.Cli.Import.Cib;

/// <summary>Evaluates Pacemaker's rules as far as the CIB decides them, and records what the result depends on.</summary>
internal sealed class RuleEvaluation(CibDocument cib)
{
    private const int DepthMax = 32;
    private const int StepsMax = 100_000;

    private int _steps;

    /// <summary>The agent that <c>rsc_expression</c> tests.</summary>
    public XElement? Agent { get; init; }

    /// <summary>The operation that <c>op_expression</c> tests.</summary>
    public (string Name, TimeSpan Interval)? Operation { get; init; }

    /// <summary>The resource that <c>value-source</c> reads.</summary>
    public Primitive? Resource { get; init; }

    /// <summary>The match of <c>rsc-pattern</c>, whose groups attribute names can use.</summary>
    public Match? Match { get; init; }

    public bool UsesDate { get; private set; }

    public bool UsesNode { get; private set; }

    /// <summary>The permanent node attributes whose present values were filled in.</summary>
    public SortedSet<string> FixedAttributes { get; } = new(StringComparer.Ordinal);

    /// <summary>Why a result is not reliable; null if all are.</summary>
    public string? Problem { get; private set; }

    public Condition Evaluate(XElement rule, CibNode? node)
    {
        _steps = 0;
        Condition result = Evaluate(rule, node, 0);
        return result.IsTooLarge || result.Not().IsTooLarge ? Fail("it has too many alternatives") : result;
    }

    /// <summary>An attribute's name with the groups of <see cref="Match"/> in place of <c>%0</c> to <c>%9</c>.</summary>
    public string NameOf(string name) => Match is not { } match ? name
        : Enumerable.Range(0, 10)
        .Aggregate(name, (text, group) => text.Replace($"%{group}", match.Groups[group].Value, StringComparison.Ordinal));

    /// <summary>The value of an attribute that <see cref="CibDocument.IsFixed"/> accepts.</summary>
    public string? ValueOf(CibNode node, string name)
    {
        if (!name.StartsWith('#'))
        {
            FixedAttributes.Add(name);
        }

        return cib.ValueOf(node, name);
    }

    private Condition Evaluate(XElement element, CibNode? node, int depth)
    {
        if (depth > DepthMax || ++_steps > StepsMax || cib.Resolve(element) is not { } rule)
        {
            return Fail("it refers to itself or to a missing rule");
        }

        IEnumerable<Condition> parts = rule.Elements().Select(part => Evaluate(part, node, depth + 1));
        return rule.Name.LocalName switch
        {
            "rule" when rule.Text("boolean-op")?.ToUpperInvariant() == "OR" =>
                parts.Aggregate(Condition.False, (any, part) => any.Or(part)),
            "rule" => parts.Aggregate(Condition.True, (all, part) => all.And(part)),
            "expression" => Test(rule, node),
            "date_expression" => TestDate(rule),
            "rsc_expression" => Condition.Of(Agent is { } agent
                && ((string[])["class", "provider", "type"]).All(part => rule.Text(part) is not { } wanted || wanted == agent.Text(part))),
            "op_expression" => Condition.Of(Operation is var (name, interval) && rule.Text("name") == name
                && (CibText.Duration(rule.Text("interval")) ?? interval) == interval),
            var other => Fail($"<{other}> is unknown"),
        };
    }

    private Condition Test(XElement expression, CibNode? node)
    {
        UsesNode = true;
        string name = NameOf(expression.Text("attribute") ?? "");
        string comparison =
            expression.Text("operation") switch { "not_defined" => "undefined", "lte" => "le", "gte" => "ge", var same => same ?? "" };
        string? value = expression.Text("value-source") switch
        {
            "param" => Resource?.Parameters[expression.Text("value") ?? ""],
            "meta" => Resource?.Meta[expression.Text("value") ?? ""],
            _ => expression.Text("value"),
        };
        bool isOrder = comparison is "lt" or "le" or "gt" or "ge";
        string type = expression.Text("type") ?? (isOrder ? "number" : "string");
        if (node is null || !(isOrder || comparison is "eq" or "ne" or "defined" or "undefined"))
        {
            return node is null ? Condition.False : Fail($"the operation of {expression.Id()} is unknown");
        }

        if (cib.IsFixed(name))
        {
            return Condition.Of(Holds(ValueOf(node, name), comparison, value, type));
        }

        return name is [] or ['#', ..] || name.Any(char.IsWhiteSpace) ? Fail($"Quorate has no attribute {name}")
            : comparison is "defined" or "undefined" ? Condition.Of(name, comparison)
            : value is null or "" || value.Any(char.IsWhiteSpace) ? Fail($"{expression.Id()} has an empty value, or one with spaces")
            : isOrder && type is "version" or "string" ? Fail($"{expression.Id()} orders values as {type}s")
            : Condition.Of(name, comparison, value);
    }

    private static bool Holds(string? actual, string comparison, string? value, string type) => comparison switch
    {
        "defined" => actual is not null,
        "undefined" => actual is null,
        _ when actual is null || value is null => comparison == (actual == value ? "eq" : "ne"),
        _ => (comparison, Math.Sign(Compare(actual, value, type))) is ("eq" or "le" or "ge", 0) or ("ne" or "lt" or "le", -1)
            or ("ne" or "gt" or "ge", 1),
    };

    private static int Compare(string left, string right, string type)
    {
        if (type == "version")
        {
            string[][] versions = [left.Split('.'), right.Split('.')];
            return Enumerable.Range(0, versions.Max(parts => parts.Length))
                .Select(place =>
                    Compare(versions[0].ElementAtOrDefault(place) ?? "0", versions[1].ElementAtOrDefault(place) ?? "0", "number"))
                .FirstOrDefault(order => order != 0);
        }

        return type != "string" && NumberOf(left) is { } first && NumberOf(right) is { } second
            ? type == "integer" ? Math.Truncate(first).CompareTo(Math.Truncate(second)) : first.CompareTo(second)
            : string.Compare(left, right, StringComparison.OrdinalIgnoreCase);
    }

    private static double? NumberOf(string text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double number) ? number : null;

    private Condition TestDate(XElement expression)
    {
        UsesDate = true;
        Usage.Mark(expression);
        (DateTimeOffset? start, DateTimeOffset? end) = (DateOf(expression.Text("start")), DateOf(expression.Text("end")));
        return expression.HasElements ? Condition.False : expression.Text("operation") switch
        {
            "gt" when start is not null => Condition.Of(cib.Now > start),
            "lt" when end is not null => Condition.Of(cib.Now < end),
            null or "in_range" when (start ?? end) is not null => Condition.Of(!(cib.Now < start || cib.Now > end)),
            _ => Fail($"the date of {expression.Id()} cannot be read"),
        };
    }

    private static DateTimeOffset? DateOf(string? text) =>
        DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset date) ? date : null;

    private Condition Fail(string problem)
    {
        Problem ??= problem;
        return Condition.False;
    }
}
