using System.Collections.Concurrent;
using System.Data.Common;
using System.Diagnostics;
using System.Text.Json;
using Dapper;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Database;
using Quorate.Hosting.Logging;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Timing;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Diagnostics;

/// <summary>Queries executors. Any scheduler may receive the response, so it reaches the caller through the database.</summary>
internal sealed class NodeInspections(
    IDatabase database, UnitOfWorkFactory units, IBusSender bus, TimeProvider time, ILogger<NodeInspections> logger)
{
    private const int PollFirstMilliseconds = 20;
    private const int PollMaxMilliseconds = 250;

    /// <summary>A query is resent after this many polls, because it or its response may be lost.</summary>
    private const int PollsPerSend = 7;

    private readonly ConcurrentDictionary<NodeName, Incarnation> _registered = new();
    private readonly OutageLog _outage = new(logger, "Storing diagnostics", time);

    public static string NewId() => Guid.NewGuid().ToString("N");

    /// <summary>The response; null if the node is offline, has sent no inventory yet, or does not respond in time.</summary>
    public async Task<NodeInspection?> AskAsync(NodeView node, InspectNode query, TimeSpan timeout, CancellationToken ct) =>
        node is { State: NodeState.Online, Incarnation: { } incarnation }
            ? await AskAsync(node.Name, incarnation, query, timeout, ct) : null;

    /// <summary>The same for a node that is known to be online.</summary>
    public async Task<NodeInspection?> AskAsync(
        NodeName node, Incarnation incarnation, InspectNode query, TimeSpan timeout, CancellationToken ct)
    {
        if (await ReadAsync(
            "SELECT node FROM scheduler_inspectable WHERE node = @name AND incarnation = @incarnation",
            new { name = node.Value, incarnation = incarnation.Value }, ct) is null)
        {
            return null;
        }

        long began = Stopwatch.GetTimestamp();
        for (int poll = 0, pause = PollFirstMilliseconds; Stopwatch.GetElapsedTime(began) < timeout; poll++)
        {
            if (poll % PollsPerSend == 0
                && await bus.AskAsync(query, QueueNames.ToExecutor(node, incarnation), ct) != SendOutcome.Sent)
            {
                return null;
            }

            await Task.Delay(pause, ct);
            pause = Math.Min(2 * pause, PollMaxMilliseconds);
            if (await ReadAsync(
                "SELECT document FROM scheduler_inspection WHERE id = @Id AND node = @name",
                new { query.Id, name = node.Value }, ct) is { } document)
            {
                return JsonSerializer.Deserialize<NodeInspection>(document, SchedulerJson.Options);
            }
        }

        return null;
    }

    /// <summary>Registers the node for queries, and stores the output of its agents. Most inventories cause no write.</summary>
    public Task ReceiveAsync(NodeInventory inventory, CancellationToken ct) =>
        !inventory.AcceptsInspection || (inventory.Runs is null && _registered.GetValueOrDefault(inventory.Node) == inventory.Incarnation)
            ? Task.CompletedTask
            : StoreAsync(inventory.Node, inventory.Incarnation, inventory.Runs, response: null, ct);

    public Task ReceiveAsync(NodeInspected message, CancellationToken ct) =>
        StoreAsync(message.Node, message.Incarnation, message.Runs, message.Inspection, ct);

    private async Task StoreAsync(
        NodeName name, Incarnation incarnation, IReadOnlyList<AgentRun>? runs, NodeInspection? response, CancellationToken ct)
    {
        (string node, long at) = (name.Value, time.GetUtcNow().ToUnixTimeMilliseconds());
        try
        {
            await units.Create().RunAsync(WriteAsync, ct);
            _registered[name] = incarnation;
            _outage.Succeeded();
        }
        catch (Exception failure) when (PeriodicLoop.IsDatabaseOutage(failure))
        {
            // Not retried, because membership changes arrive through the same queue.
            _outage.Failed(failure).DiagnosticsNotStored(node, failure.Message);
        }

        async Task WriteAsync(UnitOfWork work, CancellationToken token)
        {
            await work.Connection.ExecuteAsync(new CommandDefinition(
                "INSERT INTO scheduler_inspectable (node, incarnation, at) VALUES (@node, @incarnation, @at) ON CONFLICT DO NOTHING",
                new { node, incarnation = incarnation.Value, at }, work.Transaction, cancellationToken: token));
            foreach (AgentRun run in runs ?? [])
            {
                await AgentRunStore.AddAsync(work, run, token);
            }

            if (response is not null)
            {
                await work.Connection.ExecuteAsync(new CommandDefinition(
                    "INSERT INTO scheduler_inspection (id, node, at, document) VALUES (@Id, @node, @at, @document) ON CONFLICT DO NOTHING",
                    new { response.Id, node, at, document = JsonSerializer.Serialize(response, SchedulerJson.Options) },
                    work.Transaction, cancellationToken: token));
            }
        }
    }

    private async Task<string?> ReadAsync(string sql, object parameters, CancellationToken ct)
    {
        await using DbConnection connection = await database.OpenAsync(ct);
        return await connection.ExecuteScalarAsync<string>(new CommandDefinition(sql, parameters, cancellationToken: ct));
    }
}
