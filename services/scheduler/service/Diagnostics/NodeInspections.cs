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
    public async Task<NodeInspection?> AskAsync(NodeView node, InspectNode query, TimeSpan timeout, CancellationToken ct)
    {
        if (node is not { State: NodeState.Online, Incarnation: { } incarnation } || await ReadAsync(
            "SELECT node FROM scheduler_inspectable WHERE node = @name AND incarnation = @incarnation",
            new { name = node.Name.Value, incarnation = incarnation.Value }, ct) is null)
        {
            return null;
        }

        long began = Stopwatch.GetTimestamp();
        for (int poll = 0, pause = PollFirstMilliseconds; Stopwatch.GetElapsedTime(began) < timeout; poll++)
        {
            if (poll % PollsPerSend == 0
                && await bus.AskAsync(query, QueueNames.ToExecutor(node.Name, incarnation), ct) != SendOutcome.Sent)
            {
                return null;
            }

            await Task.Delay(pause, ct);
            pause = Math.Min(2 * pause, PollMaxMilliseconds);
            if (await ReadAsync(
                "SELECT document FROM scheduler_inspection WHERE id = @Id AND node = @name",
                new { query.Id, name = node.Name.Value }, ct) is { } document)
            {
                return JsonSerializer.Deserialize<NodeInspection>(document, SchedulerJson.Options);
            }
        }

        return null;
    }

    /// <summary>Stores the diagnostic parts of an inventory. An ordinary inventory causes no write.</summary>
    public async Task ReceiveAsync(NodeInventory inventory, CancellationToken ct)
    {
        bool isRegistered = _registered.GetValueOrDefault(inventory.Node) == inventory.Incarnation;
        if (!inventory.AcceptsInspection || (isRegistered && inventory is { Runs: null, Inspection: null }))
        {
            return;
        }

        try
        {
            await units.Create().RunAsync((work, token) => StoreAsync(work, inventory, token), ct);
            _registered[inventory.Node] = inventory.Incarnation;
            _outage.Succeeded();
        }
        catch (Exception failure) when (failure is DbException or TimeoutException or DatabaseForgetsException)
        {
            // Not retried, because membership changes arrive through the same queue.
            _outage.Failed(failure).DiagnosticsNotStored(inventory.Node.Value, failure.Message);
        }
    }

    private async Task StoreAsync(UnitOfWork work, NodeInventory inventory, CancellationToken ct)
    {
        (string node, long at) = (inventory.Node.Value, time.GetUtcNow().ToUnixTimeMilliseconds());
        await work.Connection.ExecuteAsync(new CommandDefinition(
            "INSERT INTO scheduler_inspectable (node, incarnation, at) VALUES (@node, @incarnation, @at) ON CONFLICT DO NOTHING",
            new { node, incarnation = inventory.Incarnation.Value, at }, work.Transaction, cancellationToken: ct));
        foreach (AgentRun run in inventory.Runs ?? [])
        {
            await AgentRunStore.AddAsync(work, run, ct);
        }

        if (inventory.Inspection is { } response)
        {
            await work.Connection.ExecuteAsync(new CommandDefinition(
                "INSERT INTO scheduler_inspection (id, node, at, document) VALUES (@Id, @node, @at, @document) ON CONFLICT DO NOTHING",
                new { response.Id, node, at, document = JsonSerializer.Serialize(response, SchedulerJson.Options) },
                work.Transaction, cancellationToken: ct));
        }
    }

    private async Task<string?> ReadAsync(string sql, object parameters, CancellationToken ct)
    {
        await using DbConnection connection = await database.OpenAsync(ct);
        return await connection.ExecuteScalarAsync<string>(new CommandDefinition(sql, parameters, cancellationToken: ct));
    }
}
