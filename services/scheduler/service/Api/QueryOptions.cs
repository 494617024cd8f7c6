using System.Globalization;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Service.Api;

/// <summary>Reads options of a command that may be in its query or its body. Each method takes the body's value.</summary>
internal sealed class QueryOptions(IQueryCollection query)
{
    /// <summary>The first parameter that was invalid or contradictory; null if there was none. Check it after reading.</summary>
    public string? Fault { get; private set; }

    public string? Text(string name, string? inBody) =>
        Merge(name, inBody is "" && query.ContainsKey(name) ? null : inBody, "text", text => text);

    public int? Number(string name, int? inBody) => Merge(name, inBody, "a whole number",
        text => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number : null);

    /// <summary>A parameter without a value is true.</summary>
    public bool? Flag(string name, bool? inBody) =>
        Merge(name, inBody, "true or false", text => text.Length == 0 ? true : BooleanText.Parse(text));

    private T? Merge<T>(string name, T? inBody, string expected, Func<string, T?> parse)
    {
        T? value = inBody;
        foreach (string? text in query[name])
        {
            T? given = parse(text ?? "");
            Fault ??= given is null ? $"{name} must be {expected}"
                : value is not null && !value.Equals(given) ? $"{name} is given twice with different values; give it once"
                : null;
            value ??= given;
        }
        return value;
    }
}
