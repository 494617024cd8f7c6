using System.Globalization;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model;


namespace Quorate.Cli.Operations;

/// <summary>The commands for a person. A table of all that is known of them would be wider than most terminals.</summary>
internal static class OperationsText
{
    /// <summary>All of them, and how to see more.</summary>
    /// <param name="operations">Newest first.</param>
    /// <param name="areMore">Whether there are older ones.</param>
    /// <param name="isOnOneLine">Whether the reasons stand behind their command, for <c>grep</c>, and not below it.</param>
    public static IEnumerable<string> Lines(IReadOnlyList<OperationView> operations, bool areMore, bool isOnOneLine)
    {
        if (operations.Count == 0)
        {
            return ["No matching commands are recorded."];
        }

        IEnumerable<string> lines = operations.SelectMany(operation => isOnOneLine
            ? [string.Join("  ", [Line(operation), .. operation.Reasons])]
            : (string[])[Line(operation), .. operation.Reasons.Select(reason => $"    {reason}")]);
        return areMore ? [.. lines, $"There are older ones: --before {operations[^1].Operation}"] : lines;
    }

    private static string Line(OperationView operation)
    {
        string took = operation.AnsweredAt is { } answered ? string.Create(CultureInfo.InvariantCulture, $" ({(answered - operation.RequestedAt).TotalSeconds:0.0} s)") : "";
        string by = ReportedLogins.Describe(operation.Author, operation.ReportedLogin) is { } author ? $"  by {author}" : "";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{operation.RequestedAt.ToLocalTime():yyyy-MM-dd HH:mm:ss}  {What(operation)}: {Result(operation)}{took}{by}  ")
            + operation.Operation;
    }

    private static string What(OperationView operation) => operation switch
    {
        { Service: { } service, Node: { } node, Command: "relocate" or "migrate" } => $"{operation.Command} {service} to {node}",
        { Service: { } service, Node: { } node } => $"{operation.Command} {service} on {node}",
        _ => $"{operation.Command} {operation.Service?.Value ?? operation.Node?.Value ?? "cluster"}",
    };

    private static string Result(OperationView operation) => operation switch
    {
        { Result: { } result, IsRefused: true } => $"refused: {ResultHeadline.Of(result)}",
        { Result: { } result } => ResultHeadline.Of(result),
        _ => operation.State,
    };
}
