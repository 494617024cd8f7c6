using System.Globalization;
using Quorate.Cli.Display;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Findings;
using Spectre.Console;

namespace Quorate.Cli.Status;

/// <summary>The cluster as a page for a person.</summary>
internal static class StatusTable
{
    /// <summary>Below this width, a time is shown as the time of day if it is today, and otherwise as a date.</summary>
    private const int FullTimeWidth = 120;

    private const string Indent = "  ";

    /// <summary>The page, ready to print.</summary>
    public static IEnumerable<string> Lines(ClusterView cluster, int width, bool hasColor) =>
    [
        .. Terminal.Fit([Headline(cluster)], width),
        .. Terminal.Fit([$"Status: {FreshnessText.Of(cluster)}"], width),
        "",
        .. NodeLines(cluster, width, hasColor),
        "",
        .. ServiceLines(cluster, width, hasColor),
        "",
        .. Terminal.Fit(cluster.ControlPlane is { } plane ? ControlPlaneText.Lines(plane) : [], width),
        .. Terminal.Fit(Warnings(cluster).Select(text => $"Warning: {text}"), width),
    ];

    public static IEnumerable<string> NodeLines(ClusterView cluster, int width, bool hasColor) =>
        Table(["Node", "Id", "State", "Votes", "Since", "Incarnation"], [.. Nodes(cluster, width)], width, hasColor);

    /// <summary>The column of successors appears only if a service has one.</summary>
    public static IEnumerable<string> ServiceLines(ClusterView cluster, int width, bool hasColor)
    {
        bool hasSuccessors = cluster.Services.Any(service => service.Successor is not null);
        string[] Optional(string cell) => hasSuccessors ? [cell] : [];
        return Table(
            ["Service", "State", "Owner (last)", "Health", .. Optional("Successor"), "Since", "Reason"],
            [.. Services(cluster, width, Optional)], width, hasColor);
    }

    /// <summary>The first line: name, quorum, generation, votes, configuration.</summary>
    public static string Headline(ClusterView cluster) => string.Create(
        CultureInfo.InvariantCulture,
        $"Cluster {cluster.Name}: {Quorum(cluster)}{(cluster.IsMaintenance ? ", IN MAINTENANCE" : "")}{(cluster.IsLocked ? ", LOCKED" : "")}, generation {cluster.Generation}, votes {cluster.Votes} (needs {cluster.VotesNeeded}), configuration version {cluster.ConfigurationVersion}");

    /// <summary>The owner, or the last one in brackets where the service runs nowhere; "-" where it never ran.</summary>
    /// <remarks>Source: clustat(8), column "Owner (Last)".</remarks>
    public static string OwnerOrLast(ServiceView service) => (service.Owner, service.LastOwner) switch
    {
        ({ } owner, _) => owner.Value,
        (null, { } last) => $"({last.Value})",
        _ => "-",
    };

    /// <summary>The findings that the headline and the tables do not show already.</summary>
    private static IEnumerable<string> Warnings(ClusterView cluster) =>
        (cluster.Findings ?? []).Where(one => Severity.IsProblem(one) || one.Check == "cluster")
            .Where(one => one is not ({ Check: "service" } or { Code: "node-drained" or "node-offline" or "maintenance" or "locked" }))
            .Select(one => $"{one.Text} {one.Remedy}".TrimEnd() + (one.Severity == Severity.Warning ? "" : $" [{one.Severity}]"));

    private static string Quorum(ClusterView cluster) => cluster.IsUnconfirmed()
        ? $"{FreshnessText.Word(cluster.Freshness).ToUpperInvariant()}, last known state {(cluster.IsQuorate ? "with" : "without")} quorum"
        : cluster.IsQuorate ? "quorate" : "NOT quorate";

    private static IEnumerable<Row> Nodes(ClusterView cluster, int width) => cluster.Nodes.Select(node => new Row(
        [
            node.Name.Value,
            $"{node.Id}",
            Word(node.State) + (node.OnLeaseLoss == OnLeaseLoss.Stop ? "" : $" [{Word(node.OnLeaseLoss)}]")
                + (node.IsHandingOver ? " [stopping]" : node.IsDrained ? $" [{node.DrainState ?? "drained"}]" : "")
                + (node.Problems.Count > 0 ? " [unhealthy]" : "") + (node.IsFlapping ? " [flapping]" : "")
                + FreshnessText.Mark(node.Freshness),
            $"{node.Votes}",
            Since(node.Since, width),
            node.Incarnation is { Value: var incarnation } ? incarnation[..Math.Min(8, incarnation.Length)] : "-",
        ],
        Word(node.State),
        node.State != NodeState.Online ? Color.Red : node.Problems.Count > 0 || cluster.IsUnconfirmed() ? Color.Yellow : Color.Green));

    private static IEnumerable<Row> Services(ClusterView cluster, int width, Func<string, string[]> optional) =>
        cluster.Services.Select(service => new Row(
        [
            service.Name.Value,
            Word(service.State) + (service.Flags.Count > 0 ? $" [{string.Join(' ', service.Flags)}]" : "")
                + FreshnessText.Mark(service.Freshness),
            OwnerOrLast(service),
            HealthText.Word(service.Health),
            .. optional(service.Successor?.Value ?? "-"),
            Since(service.Since, width),
            HealthText.Reasons(service),
        ],
        Word(service.State),
        ColorOf(service)));

    private static Color ColorOf(ServiceView service) => service.Health switch
    {
        ServiceHealth.Ok => Color.Green,
        ServiceHealth.Down => Color.Red,
        ServiceHealth.Off => Color.Grey,
        _ => Color.Yellow,
    };

    private static IEnumerable<string> Table(string[] header, Row[] rows, int width, bool hasColor) =>
        TextTable.Rows([header, .. rows.Select(row => row.Cells)], width - Indent.Length).SelectMany((lines, index) =>
            lines.Select((line, part) => Indent + (hasColor && index > 0 && part == 0 ? Paint(line, rows[index - 1]) : line)));

    private static string Paint(string line, Row row)
    {
        int code = row.Color == Color.Red ? 31 : row.Color == Color.Green ? 32 : row.Color == Color.Yellow ? 33 : 90;
        return string.Join($"  \e[{code}m{row.State}\e[0m", line.Split($"  {row.State}", 2));
    }

    /// <summary>How a state is painted.</summary>
    public static Style ColorOf(ServiceState state) => state switch
    {
        ServiceState.Started => Color.Green,
        ServiceState.Failed => Color.Red,
        ServiceState.Disabled or ServiceState.Stopped => Color.Grey,
        _ => Color.Yellow,
    };

    private static string Word<T>(T value)
        where T : struct, Enum => value.ToString().ToLowerInvariant();

    private static string Since(DateTimeOffset at, int width) =>
        width >= FullTimeWidth ? Terminal.Time(at) : Terminal.Time(at, at.LocalDateTime.Date == DateTime.Today ? "HH:mm:ss" : "yyyy-MM-dd");

    private sealed record Row(string[] Cells, string State, Color Color);
}
