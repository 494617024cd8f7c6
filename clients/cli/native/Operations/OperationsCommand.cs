using System.CommandLine;
using System.Globalization;
using System.Text.Json;

using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Contracts.Views;

namespace Quorate.Cli.Operations;

/// <summary><c>quorate operations</c>: which commands were given, and what became of them.</summary>
internal static class OperationsCommand
{
    private const int OperationsShown = 20;
    private const int OperationsMax = 1000;

    /// <summary><c>quorate operations [--service SERVICE] [--node NODE] [--state STATE] [--command COMMAND] [--result RESULT] [--last N] [--before OPERATION] [--json]</c>.</summary>
    public static Command Create()
    {
        Option<string?> service = Filter("--service", "SERVICE", "Show only commands for this service.");
        Option<string?> node = Filter("--node", "NODE", "Show only commands that concern or target this node.");
        Option<string?> state = Filter("--state", "STATE,...", "Show only these states: accepted, taken, answered.");
        Option<string?> verb = Filter("--command", "COMMAND,...", "Show only these commands, such as relocate or drain.");
        Option<string?> result = Filter("--result", "RESULT,...", "Show only these results, such as success, fail or noNode.");
        Option<string?> before = Filter("--before", "OPERATION", "Show only operations older than this one, for paging.");
        Option<int> last = OptionNumber.Last("operations", 1, OperationsMax, OperationsShown);
        Option<bool> json = new("--json") { Description = "Print the commands as JSON." };
        Command command = new("operations",
            "List submitted commands and their results, newest first.") { service, node, state, verb, result, last, before, json };
        command.SetAction((parsed, cancellation) =>
        {
            (string Name, string? Value)[] filters =
            [
                ("service", parsed.GetValue(service)), ("node", parsed.GetValue(node)), ("state", parsed.GetValue(state)), ("command", parsed.GetValue(verb)),
                ("result", parsed.GetValue(result)), ("before", parsed.GetValue(before)), ("last", parsed.GetValue(last).ToString(CultureInfo.InvariantCulture)),
            ];
            return ListAsync(filters.Where(filter => filter.Value is not null).Select(filter => KeyValuePair.Create(filter.Name, filter.Value!)), parsed.GetValue(json), cancellation); // not null: just asked
        });
        return command;
    }

    private static Option<string?> Filter(string name, string value, string description) => new(name) { Description = description, HelpName = value };

    private static async Task<int> ListAsync(IEnumerable<KeyValuePair<string, string>> filter, bool asJson, CancellationToken cancellation)
    {
        using ClusterApi api = ClusterApi.FromEnvironment();
        (IReadOnlyList<OperationView>? operations, bool areMore, string problem) = await api.GetOperationsAsync(filter, cancellation);
        if (operations is null)
        {
            Console.Error.WriteLine($"quorate: {problem}");
            return ExitCode.Refused;
        }

        Console.Out.WriteLines(asJson
            ? [JsonSerializer.Serialize(operations, ApiJson.Default.IReadOnlyListOperationView)]
            : Terminal.Fit(OperationsText.Lines(operations, areMore, Console.IsOutputRedirected), Terminal.Width));
        return ExitCode.Done;
    }
}
