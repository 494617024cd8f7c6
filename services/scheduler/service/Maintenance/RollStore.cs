using System.Text.Json;
using Dapper;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Core.Maintenance;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Maintenance;

/// <summary>The single row of the roll. A new roll replaces the last one.</summary>
internal static class RollStore
{
    public static async Task<RollSaga> ReadAsync(UnitOfWork work, bool locks, CancellationToken ct)
    {
        (string? state, long version, string? document) = await work.Connection.QuerySingleAsync<(string?, long, string?)>(
            new CommandDefinition(
                $"SELECT state, version, document FROM scheduler_roll WHERE id = 1{(locks ? work.Dialect.ForUpdate : "")}",
                transaction: work.Transaction, cancellationToken: ct));

        // A damaged document counts as no roll, so that a new one can replace it.
        Roll? roll = SchedulerJson.TryParse<Roll>(document);
        return new() { CurrentState = roll is null ? null : state, Version = version, Roll = roll };
    }

    /// <summary>The caller has locked the row.</summary>
    public static Task WriteAsync(UnitOfWork work, RollSaga saga, CancellationToken ct) =>
        work.Connection.ExecuteAsync(new CommandDefinition(
            "UPDATE scheduler_roll SET state = @CurrentState, version = version + 1, document = @document WHERE id = 1",
            new { saga.CurrentState, document = DocumentOf(saga.Roll) }, work.Transaction, cancellationToken: ct));

    public static string DocumentOf(Roll? roll) => JsonSerializer.Serialize(roll, SchedulerJson.Options);
}
