using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Service.Alerts;

/// <summary>The form of an alert in version 2 of Alertmanager's API.</summary>
internal static class Alertmanager
{
    private const string Route = "/api/v2/alerts";

    /// <summary>Open incidents are sent again long before this ends. It bounds one whose cluster is gone for good.</summary>
    private static readonly TimeSpan Validity = TimeSpan.FromDays(1);

    public static Uri RouteAt(string url) => url.TrimEnd('/') is var root && root.EndsWith(Route, StringComparison.Ordinal)
        ? new(root) : new(root + Route);

    /// <summary>The severity is a label, so a change ends one alert and begins another. Alertmanager ends other events by itself.</summary>
    public static object[] BodyOf(AlertView alert) =>
    [
        .. alert.FormerSeverity is { } former ? [Entry(alert, former, alert.At)] : Array.Empty<object>(),
        .. alert.Event == "resolved" ? Array.Empty<object>()
            : [Entry(alert, alert.Severity, alert.Incident is null ? null : DateTimeOffset.UtcNow + Validity)],
    ];

    private static Dictionary<string, object> Entry(AlertView alert, string severity, DateTimeOffset? end)
    {
        Dictionary<string, string> labels = new()
        {
            ["alertname"] = alert.Code ?? $"{alert.Kind}-{alert.Event}", ["cluster"] = alert.Cluster, ["severity"] = severity,
            ["incident"] = alert.Incident ?? alert.Id, ["service"] = $"{alert.Service}", ["node"] = $"{alert.Node}",
        };
        Dictionary<string, object> entry = new()
        {
            ["labels"] = labels.Where(label => label.Value.Length > 0).ToDictionary(),
            ["annotations"] = new { summary = alert.Text.Split('\n')[0], description = alert.Text },
        };
        if (end is { } time)
        {
            entry["endsAt"] = time;
        }

        return entry;
    }
}
