using System.Data.Common;
using System.Text.Json;
using Dapper;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Diagnostics;

/// <summary>Stores agent output and failure totals, so that they outlive the node and the scheduler.</summary>
internal static class AgentRunStore
{
    /// <summary>The failed runs kept of each service, and separately the successful ones.</summary>
    public const int RunsMax = 100;

    /// <summary>Adds a run, unless it is stored already.</summary>
    public static async Task AddAsync(UnitOfWork work, AgentRun run, CancellationToken ct)
    {
        var row = new
        {
            run.Id,
            Service = run.Service.Value,
            run.Resource,
            run.Action,
            run.Epoch,
            At = run.At.ToUnixTimeMilliseconds(),
            run.Failures,
            Document = JsonSerializer.Serialize(run, SchedulerJson.Options),
        };
        int added = await work.Connection.ExecuteAsync(new CommandDefinition(
            """
            INSERT INTO scheduler_agent_run (id, service, epoch, at, failures, document)
            VALUES (@Id, @Service, @Epoch, @At, @Failures, @Document) ON CONFLICT DO NOTHING
            """,
            row, work.Transaction, cancellationToken: ct));
        if (added > 0 && run.Failures > 0)
        {
            await work.Connection.ExecuteAsync(new CommandDefinition(
                """
                INSERT INTO scheduler_failure_count (service, resource, action, failures) VALUES (@Service, @Resource, @Action, @Failures)
                ON CONFLICT (service, resource, action) DO UPDATE SET failures = scheduler_failure_count.failures + @Failures
                """,
                row, work.Transaction, cancellationToken: ct));
        }
    }

    /// <summary>The newest runs, oldest first. Epochs order them across nodes whose clocks differ.</summary>
    public static async Task<IReadOnlyList<AgentRun>> ReadAsync(
        DbConnection connection, ServiceName service, int last, bool onlyFailures, CancellationToken ct) =>
    [
        .. (await connection.QueryAsync<string>(new CommandDefinition(
            "SELECT document FROM scheduler_agent_run WHERE service = @name AND failures >= @min ORDER BY epoch DESC, at DESC LIMIT @last",
            new { name = service.Value, last, min = onlyFailures ? 1 : 0 }, cancellationToken: ct)))
            .Select(document => JsonSerializer.Deserialize<AgentRun>(document, SchedulerJson.Options)).OfType<AgentRun>().Reverse(),
    ];

    public static async Task<ILookup<string, (string Action, long Count)>> CountAsync(
        DbConnection connection, ServiceName service, CancellationToken ct) =>
        (await connection.QueryAsync<(string Resource, string Action, long Count)>(new CommandDefinition(
            "SELECT resource, action, failures FROM scheduler_failure_count WHERE service = @name",
            new { name = service.Value }, cancellationToken: ct)))
        .ToLookup(row => row.Resource, row => (row.Action, row.Count));
}
