using System.Text.Json;
using Dapper;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Core.Maintenance;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Maintenance;

/// <summary>Remembers for each node how its last drain found it.</summary>
internal static class DrainStore
{
    /// <summary>A repeated drain changes nothing, because the services have left by then.</summary>
    public static Task NoteAsync(UnitOfWork work, NodeName node, ClusterView before, CancellationToken ct) =>
        before.Nodes.FirstOrDefault(known => known.Name == node) is not { IsDrained: false } found ? Task.CompletedTask
        : work.Connection.ExecuteAsync(new CommandDefinition(
            """
            INSERT INTO scheduler_drain (node, document) VALUES (@name, @document)
            ON CONFLICT (node) DO UPDATE SET document = excluded.document
            """,
            new
            {
                name = node.Value,
                document = JsonSerializer.Serialize(
                    new Start(found.Boot ?? found.Incarnation?.Value, DrainProgress.Movable(node, before)), SchedulerJson.Options),
            },
            work.Transaction, cancellationToken: ct));

    public static async Task<Start?> ReadAsync(UnitOfWork work, NodeName node, CancellationToken ct) =>
        SchedulerJson.TryParse<Start>(await work.Connection.ExecuteScalarAsync<string>(new CommandDefinition(
            "SELECT document FROM scheduler_drain WHERE node = @name", new { name = node.Value }, work.Transaction,
            cancellationToken: ct)));

    /// <summary>For a node that reports no boot, its incarnation stands in.</summary>
    internal sealed record Start(string? Boot, ServiceName[] Services);
}
