using System.Collections.Immutable;
using System.Globalization;

namespace Quorate.Model.Clones;

/// <summary>Conditions on a node's attributes, such as <c>pingd gt 0 and site eq east</c>. <c>and</c> binds before <c>or</c>.</summary>
public sealed class NodeRule
{
    /// <summary>The attribute whose value is the node's name.</summary>
    public const string NodeNameAttribute = "#uname";

    private readonly ImmutableArray<ImmutableArray<Condition>> _alternatives;

    private NodeRule(ImmutableArray<ImmutableArray<Condition>> alternatives) => _alternatives = alternatives;

    /// <summary>The attributes that the rule reads.</summary>
    internal IEnumerable<string> Names => _alternatives.SelectMany(all => all).Select(condition => condition.Name);

    /// <summary>Null if the text is not a rule.</summary>
    public static NodeRule? Parse(string text)
    {
        List<ImmutableArray<Condition>> alternatives = [];
        ImmutableArray<Condition>.Builder conditions = ImmutableArray.CreateBuilder<Condition>();
        ReadOnlySpan<string> words = text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        while (true)
        {
            (Condition? condition, int length) = words switch
            {
                [var name, var comparison, var value, ..] when OperatorOf(comparison) is { } known => (new(name, known, value), 3),
                ["defined" or "undefined", var name, ..] => (new Condition(name, words[0], ""), 2),
                _ => (null, 0),
            };
            if (condition is null || words[length..] is not ([] or ["and" or "or", _, ..]))
            {
                return null;
            }

            conditions.Add(condition);
            if (words[length..] is not ["and", ..])
            {
                alternatives.Add(conditions.DrainToImmutable());
            }

            if (words.Length == length)
            {
                return new([.. alternatives]);
            }

            words = words[(length + 1)..];
        }
    }

    /// <summary>The first condition of each alternative that a node fails, with the attribute's value; null if the rule holds.</summary>
    /// <param name="valueOf">Returns the value of one of the node's attributes, or null.</param>
    public string? Objection(Func<string, string?> valueOf)
    {
        Condition[] failed =
            [.. _alternatives.Select(all => all.FirstOrDefault(condition => !condition.Holds(valueOf(condition.Name))))
                .OfType<Condition>()];
        IEnumerable<string> values = failed.Select(condition => $"{condition.Name} is {valueOf(condition.Name) ?? "not set"}").Distinct();
        return failed.Length < _alternatives.Length ? null
            : $"{string.Join(", ", values)}, and the rule is \"{string.Join(" or ", failed.AsEnumerable())}\"";
    }

    /// <inheritdoc/>
    public override string ToString() => string.Join(" or ", _alternatives.Select(all => string.Join(" and ", all)));

    internal static decimal? NumberOf(string text) => decimal.TryParse(
        text, NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out decimal number)
        ? number
        : null;

    private static string? OperatorOf(string word) => word switch
    {
        "eq" or "=" or "==" => "eq",
        "ne" or "!=" => "ne",
        "lt" or "<" => "lt",
        "le" or "lte" or "<=" => "le",
        "gt" or ">" => "gt",
        "ge" or "gte" or ">=" => "ge",
        _ => null,
    };

    private sealed record Condition(string Name, string Operator, string Value)
    {
        public bool Holds(string? actual) => actual is null ? Operator is "undefined" or "ne" : Operator switch
        {
            "eq" => Compare(actual) == 0,
            "ne" => Compare(actual) != 0,
            "lt" => Compare(actual) < 0,
            "le" => Compare(actual) <= 0,
            "gt" => Compare(actual) > 0,
            "ge" => Compare(actual) >= 0,
            _ => Operator == "defined",
        };

        public override string ToString() => Value.Length == 0 ? $"{Operator} {Name}" : $"{Name} {Operator} {Value}";

        private int Compare(string actual) =>
            NumberOf(actual) is { } left && NumberOf(Value) is { } right ? left.CompareTo(right)
                : string.Compare(actual, Value, StringComparison.OrdinalIgnoreCase);
    }
}
