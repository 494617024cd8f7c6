using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model;

namespace Quorate.Cli.Events;

/// <summary><c>quorate events</c>: what happened in the cluster, and with <c>--follow</c> what happens.</summary>
internal static class EventsCommand
{
    private const int EventsShown = 20;
    private const int EventsMax = 999;

    private static readonly ApiJson OneLine = new(new JsonSerializerOptions(ApiJson.Default.Options) { WriteIndented = false });

    /// <summary><c>quorate events [--follow] [--service SERVICE] [--last N] [--json]</c>.</summary>
    public static Command Create()
    {
        Option<bool> follow = new("--follow", "-f") { Description = "Print new events until interrupted." };
        Option<string?> service = new("--service") { Description = "Show only events of this service.", HelpName = "SERVICE" };
        Option<int> last = OptionNumber.Last("events", 0, EventsMax, EventsShown);
        Option<bool> json = new("--json") { Description = "Print each event as a line of JSON." };
        Command command = new("events",
            "Show cluster events: nodes, services, commands, fencing, numbered messages.") { follow, service, last, json };
        command.SetAction(async (parsed, cancellation) =>
        {
            ServiceName? about = parsed.GetValue(service) is { Length: > 0 } name ? ServiceName.Parse(name) : null;
            Func<EventView, string> line = parsed.GetValue(json) ? static told => JsonSerializer.Serialize(told, OneLine.EventView) : Line;
            using ClusterApi api = ClusterApi.FromEnvironment();
            return parsed.GetValue(follow)
                ? await FollowAsync(api, about, parsed.GetValue(last), line, cancellation)
                : await ListAsync(api, about, parsed.GetValue(last), line, cancellation);
        });
        return command;
    }

    /// <summary>One event for a person: when, what kind, what.</summary>
    public static string Line(EventView told) => string.Create(
        CultureInfo.InvariantCulture, $"{told.At.ToLocalTime():yyyy-MM-dd HH:mm:ss}  {told.Kind,-10}  {PlainText.Line(told.Text)}")
        + (ReportedLogins.Describe(told.Author, told.ReportedLogin) is { } author ? $"  by {author}" : "");

    private static async Task<int> ListAsync(ClusterApi api, ServiceName? service, int last, Func<EventView, string> line, CancellationToken cancellation)
    {
        Console.Out.WriteLines((await api.GetEventsAsync(service, last, cancellation)).Select(line));
        return ExitCode.Done;
    }

    /// <summary>Where one scheduler goes away another goes on behind the last event that was printed.</summary>
    private static async Task<int> FollowAsync(ClusterApi api, ServiceName? service, int last, Func<EventView, string> line, CancellationToken cancellation)
    {
        try
        {
            await foreach (EventView told in api.FollowEventsAsync(service, last, cancellation))
            {
                Console.Out.WriteLine(line(told));
            }
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // Interrupting is how it ends.
        }

        return ExitCode.Done;
    }
}
