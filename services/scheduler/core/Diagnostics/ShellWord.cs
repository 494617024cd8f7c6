using Quorate.Contracts;

namespace Quorate.Scheduler.Core.Diagnostics;

/// <summary>Quotes names in suggested commands, which operators paste into a shell.</summary>
internal static class ShellWord
{
    public static string Of(ServiceName service) =>
        Quote(ServiceName.Parse(service.Name) == service && !service.Name.StartsWith('-') ? service.Name : service.Value);

    public static string Of(NodeName node) => Quote(node.Value);

    public static string Quote(string word) =>
        word.Length > 0 && word.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.' or ':')
        ? word
        : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
