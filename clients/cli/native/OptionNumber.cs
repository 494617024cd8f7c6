using System.CommandLine.Parsing;
using System.Globalization;

namespace Quorate.Cli;

/// <summary>Reads a number in a validator, where the parser's own accessor throws on invalid input.</summary>
internal static class OptionNumber
{
    /// <summary>The number given, or null if there is none. The parser reports an invalid number itself.</summary>
    public static int? Of(OptionResult option) =>
        option.Tokens is [var token] && int.TryParse(token.Value, CultureInfo.InvariantCulture, out int number) ? number : null;
}
