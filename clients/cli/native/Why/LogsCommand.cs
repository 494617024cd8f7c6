using System.CommandLine;
using System.Text.Json;
using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Cli.Why;

/// <summary><c>quorate logs SERVICE [--last N] [--json]</c>.</summary>
internal static class LogsCommand
{
    private const int RunsDefault = 20;
    private const int RunsMax = 1000;

    public static Command Create()
    {
        Argument<string> service = new("SERVICE") { Description = "The service. The default type is 'service:'." };
        Option<bool> json = new("--json") { Description = "Print JSON." };
        Option<int> last = new("--last") { Description = "The number of actions.", HelpName = "N", DefaultValueFactory = _ => RunsDefault };
        last.Validators.Add(result =>
        {
            if (result.Tokens is [var token] && !(int.TryParse(token.Value, out int count) && count is >= 1 and <= RunsMax))
            {
                result.AddError($"--last takes 1 to {RunsMax}");
            }
        });
        Command command = new("logs", "Show recent output of a service's agents and containers, oldest first.") { service, last, json };
        command.SetAction(async (parsed, cancellation) =>
        {
            ServiceName name = ServiceName.Parse(parsed.GetRequiredValue(service));
            using ClusterApi api = ClusterApi.FromEnvironment();
            if (await api.GetLogsAsync(name, parsed.GetValue(last), cancellation) is not { } logs)
            {
                return await api.ReportUnknownAsync(name, cancellation);
            }

            Terminal.Write(parsed.GetValue(json) ? [JsonSerializer.Serialize(logs, ApiJson.Default.ServiceLogsView)]
                : logs.Runs.Count == 0 ? Terminal.Fit([$"No agent output or failure is stored for {name}."], Terminal.Width)
                : logs.Runs.SelectMany(run => Lines(run, Terminal.Width)));
            return ExitCode.Done;
        });
        return command;
    }

    private static IEnumerable<string> Lines(AgentRun run, int width) =>
    [
        .. Terminal.Fit([$"{Terminal.Time(run.At)} {CauseText.Headline(run)}"], width),
        .. Enumerable.Repeat("    (earlier lines omitted)", run.IsTruncated ? 1 : 0),
        .. CauseText.Output(run, int.MaxValue, indent: 4, width),
    ];
}
