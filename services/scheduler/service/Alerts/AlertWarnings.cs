using Dapper;
using Quorate.Contracts.Views;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Service.Api;

namespace Quorate.Scheduler.Service.Alerts;

/// <summary>Warns in status while a target's deliveries fail, and for an hour after it lost an alert.</summary>
internal sealed class AlertWarnings(string target, TimeProvider time) : IWarningSource
{
    private static readonly TimeSpan DropShownFor = TimeSpan.FromHours(1);

    public async Task<IEnumerable<WarningView>> ReadAsync(UnitOfWork work, ClusterView cluster, CancellationToken ct)
    {
        foreach (AlertFeed feed in AlertFeed.Of(target))
        {
            if (await TextAsync(work, feed, ct) is { } text)
            {
                return [new WarningView { Kind = "alert-delivery", Subject = target, Text = text }];
            }
        }

        return [];
    }

    private async Task<string?> TextAsync(UnitOfWork work, AlertFeed feed, CancellationToken ct)
    {
        AlertCursor? cursor = await work.Connection.QuerySingleOrDefaultAsync<AlertCursor>(
            new CommandDefinition(AlertCursor.Query, new { target = feed.Cursor }, work.Transaction, cancellationToken: ct));
        return cursor switch
        {
            { Failures: > 0 } => $"Alert target {target} is failing: {cursor.Error}. Alerts are queued; check the receiver.",
            { DroppedAt: { } at } when time.GetUtcNow() - DateTimeOffset.FromUnixTimeMilliseconds(at) < DropShownFor =>
                $"Alerts for target {target} were dropped in the last hour: {cursor.Error}. See `quorate events`.",
            _ => null,
        };
    }
}
