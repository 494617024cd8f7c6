using System.CommandLine;
using System.Globalization;

namespace Quorate.Cli;

/// <summary>Options that take a number from a range.</summary>
internal static class OptionNumber
{
    /// <summary>The option <c>--last</c> of a command that lists <paramref name="entries"/>.</summary>
    public static Option<int> Last(string entries, int min, int max, int usual)
    {
        Option<int> last = new("--last")
        {
            Description = $"The number of recent {entries}, {min} to {max}.",
            HelpName = "N",
            DefaultValueFactory = _ => usual,
        };
        Limit(last, min, max);
        return last;
    }

    /// <summary>Refuses a number outside the range. The parser itself reports text that is not a number.</summary>
    public static void Limit(Option option, int min, int max, string unit = "") => option.Validators.Add(given =>
    {
        if (given.Tokens is [var token] && int.TryParse(token.Value, CultureInfo.InvariantCulture, out int number)
            && (number < min || number > max))
        {
            given.AddError($"{option.Name} takes {min} to {max} {unit}".TrimEnd());
        }
    });
}
