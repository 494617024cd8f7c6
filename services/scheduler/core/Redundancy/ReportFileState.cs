using System.Text.Json;
using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Core.Redundancy;

/// <summary>The result of reading the report file of quorate-repair once per round.</summary>
public sealed record ReportFileState
{
    /// <summary>A file that is unchanged for this many rounds has no writer.</summary>
    public const int StaleRounds = 6;

    private const int EntriesMax = 32;

    /// <param name="server">The machine's name, used until a file states it.</param>
    public ReportFileState(string server) => Last = new(server, [], [], []);

    /// <summary>The last valid report. Without a current one, it has a warning added.</summary>
    public ServerReport Report => Fault is null ? Last : Last with { Problems = [.. Last.Problems, NotRunning()] };

    private ServerReport Last { get; init; }

    private string? Content { get; init; }

    private int UnchangedRounds { get; init; }

    private string? Fault { get; init; }

    /// <summary>The state after a round in which the file could not be read.</summary>
    public ReportFileState AfterFailure(string reason) => this with { Fault = reason };

    /// <summary>The state after a round in which the file had this content.</summary>
    public ReportFileState After(string content)
    {
        if (content == Content)
        {
            int rounds = Math.Min(UnchangedRounds + 1, StaleRounds);
            return this with { UnchangedRounds = rounds, Fault = rounds < StaleRounds ? null : "its report is no longer updated" };
        }

        return Parse(content) is { } report
            ? this with { Last = report, Content = content, UnchangedRounds = 0, Fault = null }
            : AfterFailure("its report is not valid");
    }

    private static ServerReport? Parse(string content)
    {
        try
        {
            return JsonSerializer.Deserialize(content, ReportJson.Default.ServerReport)
                is { Server.Length: > 0, Servers.Count: <= EntriesMax } report
                && !report.Servers.Concat(report.Engines).Any(string.IsNullOrEmpty) && report.Problems.All(problem => problem is not null)
                    ? report with { Problems = [.. report.Problems.Take(EntriesMax).Select(problem => Normalize(problem, report.Server))] }
                    : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static ProblemView Normalize(ProblemView problem, string server) =>
        problem with
        {
            Server = server,
            Severity = problem.Severity is Problems.Down or Problems.Note ? problem.Severity : Problems.Warning,
        };

    private ProblemView NotRunning() => new()
    {
        Server = Last.Server,
        Kind = Problems.Repair,
        Severity = Problems.Warning,
        Text = $"quorate-repair does not run on {Last.Server} ({Fault}), so the engines there are neither checked nor repaired",
        Remedy = "Run there: systemctl status quorate-repair",
    };
}
