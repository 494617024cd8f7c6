using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Redundancy;

namespace Quorate.Tests.Unit.Redundancy;

internal static class Reports
{
    public static readonly string[] Engines = ["etcd", "database", "broker"];

    public static ProblemView Problem(string server, string kind, string severity = "down") =>
        new() { Server = server, Kind = kind, Severity = severity, Text = $"{kind} on {server} is broken" };

    public static SchedulerReport Of(string server, string servers = "n1 n2 n3", params ProblemView[] problems) =>
        new($"scheduler-{server}", new(server, servers.Split(' '), Engines, problems), []);

    /// <summary>Plays rounds in which some reports are renewed and others are not.</summary>
    public static ReportHistory Play(this ReportHistory history, int rounds, SchedulerReport[] renewed, params SchedulerReport[] stalled) =>
        Enumerable.Range(2, rounds).Aggregate(history, (before, round) =>
            before.After([.. renewed.Select(report => (report, (long)round)), .. stalled.Select(report => (report, 1L))], []));
}
