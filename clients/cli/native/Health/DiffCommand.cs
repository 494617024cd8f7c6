using System.CommandLine;
using System.Text.Json;
using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model;

namespace Quorate.Cli.Health;

/// <summary><c>quorate diff [SERVICE]</c>.</summary>
internal static class DiffCommand
{
    private const int NamesMax = 5;

    public static Command Create()
    {
        Argument<string?> service = new("SERVICE") { Description = "Default: all services.", Arity = ArgumentArity.ZeroOrOne };
        Option<bool> json = JsonOutput.Option();
        Command command = new(
            "diff",
            "Compare the units, packages, files and users of services between their nodes. Exit: 0 equal, 1 different, 3 incomplete.")
        {
            service, json,
        };
        command.SetAction(async (parsed, cancellation) =>
        {
            using ClusterApi api = ClusterApi.FromEnvironment();
            string? name = parsed.GetValue(service);
            if (await ProgressLine.WhileAsync(api.CompareAsync(name, cancellation), "comparing the nodes") is not { } view)
            {
                return await api.ReportUnknownAsync(ServiceName.Parse($"{name}"), cancellation);
            }

            Terminal.Write(parsed.GetValue(json) ? [JsonSerializer.Serialize(view, ApiJson.Default.ComparisonView)] : Lines(view));
            return view.Differences.Count > 0 ? ExitCode.Refused : view.Unchecked.Count > 0 ? ExitCode.NoAnswer : ExitCode.Done;
        });
        return command;
    }

    private static IEnumerable<string> Lines(ComparisonView view) =>
    [
        .. view.Differences.GroupBy(difference => string.Join('\n', difference.Services))
            .SelectMany(same => same.Select(difference => $"  {difference.Text}").Prepend($"{Names(same.First().Services)}:")),
        .. view.Unchecked.Select(node => PlainText.Line($"{node.Key} was not compared: {node.Value}.")),
        $"{view.Differences.Count} of {view.Compared} files, packages, users and groups differ or cannot be compared.",
    ];

    private static string Names(IReadOnlyList<ServiceName> services) =>
        string.Join(", ", services.Take(NamesMax)) + (services.Count > NamesMax ? $" and {services.Count - NamesMax} more" : "");
}
