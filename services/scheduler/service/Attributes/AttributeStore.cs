using System.Text.Json;
using Dapper;
using Quorate.Hosting.Outbox;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Attributes;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Attributes;

/// <summary>The one row that holds all attributes.</summary>
internal static class AttributeStore
{
    public static async Task<AttributeTable> ReadAsync(UnitOfWork work, CancellationToken ct, bool locks = false) =>
        await work.Connection.QuerySingleAsync<string?>(new CommandDefinition(
            $"SELECT document FROM scheduler_attributes WHERE id = 1{(locks ? work.Dialect.ForUpdate : "")}",
            transaction: work.Transaction, cancellationToken: ct)) is { } document
            ? JsonSerializer.Deserialize<AttributeTable>(document, SchedulerJson.Options) ?? AttributeTable.Empty
            : AttributeTable.Empty;

    /// <summary>Null if the configuration has no use for them.</summary>
    public static async Task<AttributeTable?> ReadAsync(UnitOfWork work, ClusterConfiguration configuration, CancellationToken ct) =>
        configuration.UsesAttributes ? await ReadAsync(work, ct) : null;

    /// <summary>The row must be locked.</summary>
    public static Task WriteAsync(UnitOfWork work, AttributeTable table, CancellationToken ct) => work.Connection.ExecuteAsync(
        new CommandDefinition(
            "UPDATE scheduler_attributes SET document = @document WHERE id = 1",
            new { document = JsonSerializer.Serialize(table, SchedulerJson.Options) }, work.Transaction, cancellationToken: ct));
}
