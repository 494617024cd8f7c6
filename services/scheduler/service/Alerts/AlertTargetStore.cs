using System.Text.Json;
using Dapper;
using Quorate.Contracts.Views;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Alerts;

/// <summary>The alert targets of the cluster.</summary>
internal static class AlertTargetStore
{
    public const int RowsMax = 20;

    public static async Task<AlertTarget[]> ReadAsync(UnitOfWork work, CancellationToken ct) =>
    [
        .. from row in await work.Connection.QueryAsync<(string Name, string Document)>(new CommandDefinition(
               "SELECT name, document FROM scheduler_alert_target ORDER BY name", transaction: work.Transaction, cancellationToken: ct))
           let options = SchedulerJson.TryParse<AlertTargetRequest>(row.Document)
           where options is not null
           select new AlertTarget(row.Name, options),
    ];

    /// <summary>Adds or replaces a target. A replacement gets the alerts that its predecessor could not deliver.</summary>
    public static async Task WriteAsync(UnitOfWork work, AlertTarget target, bool isNew, CancellationToken ct)
    {
        await (isNew ? RemoveAsync(work, target.Name, ct) : Task.CompletedTask);
        await work.Connection.ExecuteAsync(new CommandDefinition(
            """
            INSERT INTO scheduler_alert_target (name, document) VALUES (@Name, @document)
            ON CONFLICT (name) DO UPDATE SET document = excluded.document
            """,
            new { target.Name, document = JsonSerializer.Serialize(target.Options, SchedulerJson.Options) }, work.Transaction,
            cancellationToken: ct));
        foreach (AlertFeed feed in AlertFeed.Of(target.Name))
        {
            await AlertCursor.BeginAsync(work.Connection, work.Transaction, feed.Cursor, ct);
        }
    }

    public static async Task RemoveAsync(UnitOfWork work, string name, CancellationToken ct)
    {
        await work.Connection.ExecuteAsync(new CommandDefinition(
            "DELETE FROM scheduler_alert_target WHERE name = @name", new { name }, work.Transaction, cancellationToken: ct));
        await work.Connection.ExecuteAsync(new CommandDefinition(
            "DELETE FROM scheduler_alert WHERE target = @Cursor", AlertFeed.Of(name), work.Transaction, cancellationToken: ct));
    }
}
