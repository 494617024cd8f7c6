using System.Collections.Immutable;

namespace Quorate.Cli.Import.Cib;

/// <summary>What remains of a rule once everything that the CIB knows is filled in: alternatives of tests on node attributes.</summary>
internal sealed class Condition
{
    private const int AlternativesMax = 64;
    private const string Defined = "defined";
    private const string Undefined = "undefined";

    private readonly ImmutableArray<ImmutableArray<Test>> _alternatives;

    private Condition(IEnumerable<ImmutableArray<Test>> alternatives, bool isTooLarge = false)
    {
        ImmutableArray<Test>[] all = [.. alternatives.DistinctBy(TextOf).Take(AlternativesMax + 1)];
        _alternatives = [.. all.Where(tests => !all.Any(other => other.Length < tests.Length && other.All(tests.Contains)))];
        IsTooLarge = isTooLarge || all.Length > AlternativesMax;
    }

    public static Condition True { get; } = new([[]]);

    public static Condition False { get; } = new([]);

    public bool IsTrue => _alternatives is [[]];

    public bool IsFalse => _alternatives.IsEmpty && !IsTooLarge;

    /// <summary>True if alternatives were lost, so that the condition must not be used.</summary>
    public bool IsTooLarge { get; }

    public IEnumerable<string> Attributes => _alternatives.SelectMany(tests => tests).Select(test => test.Name).Distinct();

    public static Condition Of(bool value) => value ? True : False;

    /// <summary>One test, with an operator of <c>where</c>.</summary>
    public static Condition Of(string name, string comparison, string value = "") => new([[new(name, comparison, value)]]);

    public Condition Or(Condition other) => new([.. _alternatives, .. other._alternatives], IsTooLarge || other.IsTooLarge);

    public Condition And(Condition other) => new(
        from left in _alternatives
        from right in other._alternatives
        let tests = left.Union(right).ToList()
        where !tests.Any(test => test.Comparison == Undefined && tests.Any(rival => rival.Name == test.Name && rival.NeedsValue))
        select tests.Where(test => test.Comparison != Defined
            || !tests.Any(rival => rival != test && rival.Name == test.Name && rival.NeedsValue)).ToImmutableArray(),
        IsTooLarge || other.IsTooLarge);

    public Condition Not() => IsTooLarge ? this
        : _alternatives.Aggregate(True, (all, tests) => all.And(tests.Aggregate(False, (any, test) => any.Or(test.Not()))));

    /// <summary>The syntax of <c>where</c>.</summary>
    public override string ToString() => string.Join(" or ", _alternatives.Select(TextOf));

    private static string TextOf(ImmutableArray<Test> tests) => string.Join(" and ", tests);

    private sealed record Test(string Name, string Comparison, string Value)
    {
        public bool NeedsValue => Comparison is not (Undefined or "ne");

        /// <summary>An attribute that is not set is neither less nor greater.</summary>
        public Condition Not() => Comparison switch
        {
            Defined => Of(Name, Undefined),
            Undefined => Of(Name, Defined),
            "eq" => Of(Name, "ne", Value),
            "ne" => Of(Name, "eq", Value),
            _ => Of(Name, Comparison switch { "lt" => "ge", "le" => "gt", "gt" => "le", _ => "lt" }, Value).Or(Of(Name, Undefined)),
        };

        public override string ToString() => Value.Length == 0 ? $"{Comparison} {Name}" : $"{Name} {Comparison} {Value}";
    }
}
