using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Client.Http;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model;
using Quorate.Model.Resources;

namespace Quorate.Cli.Status;

/// <summary><c>quorate availability</c>.</summary>
internal static class AvailabilityCommand
{
    public static Command Create()
    {
        Argument<string?> service = new("SERVICE") { Description = "Also list the outages of this one.", Arity = ArgumentArity.ZeroOrOne };
        Option<int?> since = new("--since")
        {
            Description = "The start of the period, such as 7d or 2026-01-31. Default: 30d.",
            HelpName = "DURATION|DATE",
            CustomParser = typed =>
            {
                string text = typed.Tokens[0].Value;
                TimeSpan? length = text.Contains('-') && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var date)
                    ? DateTimeOffset.UtcNow - date : DurationText.Parse(text);
                if (length is not { TotalSeconds: >= 1 and <= int.MaxValue })
                {
                    typed.AddError("--since takes a duration such as 12h or 30d, or a date in the past such as 2026-01-31");
                }

                return (int?)length?.TotalSeconds;
            },
        };
        Option<bool> json = JsonOutput.Option();
        Command command = new("availability", "Show for how much of the time each service has worked.") { service, since, json };
        command.SetAction(async (parsed, cancellation) =>
        {
            using ClusterApi api = ClusterApi.FromEnvironment();
            string? name = parsed.GetValue(service);
            string path = ApiPath.Of("api/availability", ("service", name), ("seconds", parsed.GetValue(since)));
            if (await api.FindAsync(path, ApiJson.Default.AvailabilityViewArray, cancellation) is not { } views)
            {
                return await api.ReportUnknownAsync(ServiceName.Parse($"{name}"), cancellation);
            }

            Terminal.Write(parsed.GetValue(json) ? [JsonSerializer.Serialize(views, ApiJson.Default.AvailabilityViewArray)] : Lines(views));
            return ExitCode.Done;
        });
        return command;
    }

    private static IEnumerable<string> Lines(AvailabilityView[] views) =>
    [
        .. TextTable.Lines(
            views.Select(view => new[]
            {
                view.Service.Value, Terminal.Time(view.From, "yyyy-MM-dd HH:mm"), Percent(view.Share), $"{view.Interruptions}",
                Length(view.UnplannedSeconds), Length(view.PlannedSeconds), Length(view.UnknownSeconds),
            }).Prepend(["SERVICE", "SINCE", "WORKED", "OUTAGES", "UNPLANNED", "PLANNED", "UNKNOWN"]),
            Terminal.Width),
        .. views.Where(view => view.Outages is [_, ..]).SelectMany(view => TextTable.Lines(
            (view.Outages ?? []).Select(outage => new[]
            {
                Terminal.Time(outage.StartedAt), outage.EndedAt is { } end ? Terminal.Time(end) : "-",
                Length(((outage.EndedAt ?? view.To) - outage.StartedAt).TotalSeconds), outage.Kind, PlainText.Line(outage.Cause),
            }).Prepend(["START", "END", "LENGTH", "KIND", "CAUSE"]),
            Terminal.Width).Prepend(views.Length == 1 ? "" : $"\n{view.Service}:")),
    ];

    /// <summary>Rounded down, so that a service with an outage never shows 100%.</summary>
    private static string Percent(double? share) =>
        share is { } part ? string.Create(CultureInfo.InvariantCulture, $"{Math.Floor(part * 100_000) / 1_000:0.000}%") : "-";

    private static string Length(double seconds) => seconds switch
    {
        0 => "-",
        < 10 => string.Create(CultureInfo.InvariantCulture, $"{seconds:0.0} s"),
        _ => Terminal.Span(TimeSpan.FromSeconds(seconds)),
    };
}
