using System.CommandLine;
using System.Text.Json;
using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Cli.Why;

/// <summary><c>quorate why</c> and <c>quorate history</c>: why a service is where it is, and how it came there.</summary>
internal static class WhyCommand
{
    private const int TransitionsShown = 20;
    private const int TransitionsMax = 1000;

    /// <summary><c>quorate why SERVICE [--json]</c>.</summary>
    public static Command Why()
    {
        Argument<string> service = Named();
        Option<bool> json = new("--json") { Description = "Print JSON." };
        Command command = new("why", "Show the cause of a service's state, the next step, and each node's score.") { service, json };
        command.SetAction(async (parsed, cancellation) =>
        {
            ServiceName name = ServiceName.Parse(parsed.GetRequiredValue(service));
            using ClusterApi api = ClusterApi.FromEnvironment();
            return await api.GetWhyAsync(name, cancellation) is { } why
                ? Print(parsed.GetValue(json)
                    ? [JsonSerializer.Serialize(why, ApiJson.Default.PlacementView)]
                    : CauseText.Lines(why, DateTimeOffset.Now, Terminal.Width))
                : await api.ReportUnknownAsync(name, cancellation);
        });
        return command;
    }

    /// <summary><c>quorate history SERVICE [--last N] [--before ID] [--json]</c>.</summary>
    public static Command History()
    {
        Argument<string> service = Named();
        Option<bool> json = new("--json") { Description = "Print the transitions as JSON." };
        Option<int> last = OptionNumber.Last("transitions", 1, TransitionsMax, TransitionsShown);
        Option<long?> before = new("--before") { Description = "Show only transitions older than this id, for paging.", HelpName = "ID" };
        Command command = new("history",
            "Show a service's state transitions and their reasons, oldest first.") { service, last, before, json };
        command.SetAction(async (parsed, cancellation) =>
        {
            ServiceName name = ServiceName.Parse(parsed.GetRequiredValue(service));
            using ClusterApi api = ClusterApi.FromEnvironment();
            return await api.GetHistoryAsync(name, parsed.GetValue(last), parsed.GetValue(before), cancellation) is { } history
                ? Print(parsed.GetValue(json)
                    ? [JsonSerializer.Serialize(history, ApiJson.Default.IReadOnlyListTransitionView)]
                    : Terminal.Fit(WhyText.Of(name, history, parsed.GetValue(last)).Split('\n'), Terminal.Width))
                : await api.ReportUnknownAsync(name, cancellation);
        });
        return command;
    }

    private static Argument<string> Named() => new("SERVICE") { Description = "The service. The default type is 'service:'." };

    private static int Print(IEnumerable<string> lines)
    {
        Terminal.Write(lines);
        return ExitCode.Done;
    }
}
