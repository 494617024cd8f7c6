using System.Data.Common;
using System.Text.Json;
using Dapper;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Redundancy;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Redundancy;

/// <summary>The stored report of each scheduler. A scheduler with nothing to report has no row and writes nothing.</summary>
internal sealed class ReportStore
{
    /// <summary>The stored document of this scheduler; null for no row. An empty one is unknown, as after a restart.</summary>
    private string? _written = "";

    /// <summary>Renews this scheduler's report, then reads all reports and the alerted problems, in one round trip.</summary>
    /// <remarks>With <paramref name="isRenewed"/>, a confirmation has renewed the report, and only a change is written.</remarks>
    public async Task<(List<(SchedulerReport, long)> Reports, List<ProblemView> Alerted)> ExchangeAsync(
        DbConnection connection, SchedulerReport own, bool isRenewed, CancellationToken ct)
    {
        string? document = own is { Server: null, Observed: [] } ? null : JsonSerializer.Serialize(own, SchedulerJson.Options);
        string write = (document, document == _written) switch
        {
            (null, true) => "",
            (null, false) => "DELETE FROM scheduler_report WHERE scheduler = @Scheduler;",
            (_, true) when isRenewed => "",
            (_, true) => "UPDATE scheduler_report SET renewal = renewal + 1 WHERE scheduler = @Scheduler;",
            (_, false) => """
                INSERT INTO scheduler_report (scheduler, renewal, document) VALUES (@Scheduler, 1, @document)
                ON CONFLICT (scheduler) DO UPDATE SET renewal = scheduler_report.renewal + 1, document = excluded.document;
                """,
        };
        _written = "";
        List<(string Scheduler, long Renewal, string Document)> rows =
        [
            .. await connection.QueryAsync<(string, long, string)>(new CommandDefinition(
                $"""
                {write}
                SELECT scheduler, renewal, document FROM scheduler_report UNION ALL SELECT '', 0, document FROM scheduler_problem
                """,
                new { own.Scheduler, document }, cancellationToken: ct)),
        ];
        _written = rows.Find(row => row.Renewal > 0 && row.Scheduler == own.Scheduler).Document;
        return (
            [.. rows.Where(row => row.Renewal > 0).Select(row => (Parse<SchedulerReport>(row.Document), row.Renewal))],
            [.. rows.Where(row => row.Renewal == 0).Select(row => Parse<ProblemView>(row.Document))]);
    }

    /// <summary>A damaged report is left out, so that it does not fail the status. The next exchange logs it.</summary>
    public static async Task<SchedulerReport[]> ReadAsync(DbConnection connection, CancellationToken ct) =>
    [
        .. (await connection.QueryAsync<string>(new CommandDefinition("SELECT document FROM scheduler_report", cancellationToken: ct)))
            .Select(SchedulerJson.TryParse<SchedulerReport>).OfType<SchedulerReport>(),
    ];

    /// <summary>Deletes a report unless it was renewed meanwhile.</summary>
    public static Task RemoveAsync(DbConnection connection, string scheduler, long renewal, CancellationToken ct) =>
        connection.ExecuteAsync(new CommandDefinition(
            "DELETE FROM scheduler_report WHERE scheduler = @scheduler AND renewal = @renewal",
            new { scheduler, renewal }, cancellationToken: ct));

    private static T Parse<T>(string document) =>
        JsonSerializer.Deserialize<T>(document, SchedulerJson.Options) ?? throw new JsonException("a stored report is null");
}
