using Dapper;
using Quorate.Contracts.Views;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Service.Api;

namespace Quorate.Scheduler.Service.Alerts;

/// <summary>Warns in status while a target's deliveries fail, and for an hour after it lost an alert.</summary>
internal sealed class AlertWarnings(AlertTargets targets, TimeProvider time) : IWarningSource
{
    private static readonly TimeSpan DropShownFor = TimeSpan.FromHours(1);

    public Task<IEnumerable<WarningView>> ReadAsync(UnitOfWork work, ClusterView cluster, CancellationToken ct) => ReadAsync(work, ct);

    public async Task<IEnumerable<WarningView>> ReadAsync(UnitOfWork work, CancellationToken ct)
    {
        string[] names = [.. targets.Current.Select(target => target.Name)];
        IEnumerable<AlertCursor> troubled = names is [] ? [] : await work.Connection.QueryAsync<AlertCursor>(new CommandDefinition(
            "SELECT target, failures, error FROM scheduler_alert WHERE failures > 0 OR dropped_at > @since ORDER BY failures DESC, target",
            new { since = (time.GetUtcNow() - DropShownFor).ToUnixTimeMilliseconds() }, work.Transaction, cancellationToken: ct));
        return troubled.Select(cursor => cursor with { Target = cursor.Target.Split(':')[0] })
            .IntersectBy(names, cursor => cursor.Target).Select(cursor => new WarningView
            {
                Kind = "alert-delivery",
                Subject = cursor.Target,
                Text = cursor.Failures > 0
                    ? $"Alert target {cursor.Target} is failing: {cursor.Error}. Alerts are queued; check the receiver."
                    : $"Alerts for target {cursor.Target} were dropped in the last hour: {cursor.Error}. See `quorate events`.",
            });
    }
}
