using System.Collections.Concurrent;
using System.Globalization;
using System.Net.Http.Json;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Leases;
using Quorate.Executor.Core.Operations;
using Quorate.Hosting.Bus;

namespace Quorate.Bench;

/// <summary>A node without guard and agents. It sends a real executor's heartbeats and inventories; operations succeed at once.</summary>
internal sealed class SimulatedExecutor(NodeName node, IBusSender bus, HttpClient http, IReadOnlyList<Uri> replicas)
{
    private readonly Incarnation _incarnation = new(Guid.NewGuid().ToString("N"));
    private readonly ConcurrentDictionary<ServiceName, InventoryEntry> _services = new();
    private readonly Lock _gate = new();
    private LeaseState _lease = LeaseState.None;
    private volatile bool _isKilled;

    private static long Now => Environment.TickCount64;

    public Task<IAsyncDisposable> ConnectAsync(IBusEndpoints endpoints) => endpoints.ConnectAsync(
        QueueNames.Executor(node, _incarnation),
        endpoint => endpoint.OfOneLife(TimeSpan.FromMinutes(1), static () => { })
            .On<OperateService>((operation, _, cancellation) => _isKilled ? Task.CompletedTask : OperateAsync(operation, cancellation))
            .On<HeartbeatAnswer>((answer, _, _) =>
            {
                Update(lease => lease.WithAnswer(answer, overBus: true, Now));
                return Task.CompletedTask;
            }));

    public void Kill() => _isKilled = true;

    /// <summary>Sends heartbeats until the node is killed (true) or its lease expires (false).</summary>
    public async Task<bool> RunAsync()
    {
        await Task.Delay(Random.Shared.Next(600));
        List<Task> sending = [];
        int inventoryPhase = Random.Shared.Next(HeartbeatRhythm.BeatsPerTtl);
        for (int beats = 1; !_isKilled; beats++)
        {
            long sequence = Now;
            LeaseState lease = Update(state => state.At(sequence).WithSent(sequence, sequence));
            if (lease.HasEnded)
            {
                await Console.Error.WriteLineAsync($"bench: the lease of {node} expired");
                return false;
            }

            NodeHeartbeat heartbeat = Heartbeat(sequence, lease);
            sending.RemoveAll(task => task.IsCompletedSuccessfully);
            sending.AddRange(replicas.Select(replica => PostAsync(replica, heartbeat, lease.Ttl / 2)));
            if (HeartbeatRhythm.UsesBus(lease, sequence))
            {
                sending.Add(bus.TryPublishAsync(heartbeat));
            }

            if (lease.IsAdmitted && beats % HeartbeatRhythm.BeatsPerTtl == inventoryPhase)
            {
                sending.Add(bus.TryPublishAsync(
                    new NodeInventory { Node = node, Incarnation = _incarnation, Sequence = Now, Services = [.. _services.Values] }));
            }

            await Task.Delay(HeartbeatRhythm.Pause(lease, beats));
        }

        await Task.WhenAll(sending);
        return true;
    }

    private NodeHeartbeat Heartbeat(long sequence, LeaseState lease) => new()
    {
        Node = node,
        Incarnation = _incarnation,
        Sequence = sequence,
        NewestAnswer = lease.NewestAnswer,
        NewestBusAnswer = lease.NewestBusAnswer,
        HasHeldLease = lease.IsAdmitted,
        Promise = new NodePromise { StopDeadlineMilliseconds = 5000, WatchdogMilliseconds = 0, IsSelfFencing = false },
    };

    private LeaseState Update(Func<LeaseState, LeaseState> change)
    {
        lock (_gate)
        {
            return _lease = change(_lease);
        }
    }

    private async Task PostAsync(Uri replica, NodeHeartbeat heartbeat, TimeSpan timeout)
    {
        using CancellationTokenSource limit = new(timeout);
        try
        {
            using HttpResponseMessage response = await http.PostAsJsonAsync(new Uri(replica, "heartbeats"), heartbeat, limit.Token);
            if (response.IsSuccessStatusCode && await response.Content.ReadFromJsonAsync<HeartbeatAnswer>(limit.Token) is { } answer)
            {
                Update(lease => lease.WithAnswer(answer, overBus: false, Now));
            }
        }
        catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException)
        {
            // The next heartbeat retries; an expired lease fails the benchmark.
        }
    }

    private async Task OperateAsync(OperateService operation, CancellationToken cancellation)
    {
        InventoryEntry? entry;
        lock (_gate)
        {
            if (!_services.TryGetValue(operation.Service, out entry) || entry.Epoch < operation.Epoch)
            {
                bool runs = operation.Action == NodeAction.Start || (operation.Action != NodeAction.Stop && entry is { IsRunning: true });
                entry = new InventoryEntry { Service = operation.Service, Epoch = operation.Epoch, IsRunning = runs, IsBusy = false };
                _services[operation.Service] = entry;
                if (operation.Action == NodeAction.Start)
                {
                    double at = (DateTime.UtcNow - DateTime.UnixEpoch).TotalSeconds;
                    Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{at} {node} {operation.Service.Value.Split(':')[1]}"));
                }
            }
        }

        if (entry.Epoch == operation.Epoch)
        {
            OperationResult result = new() { Outcome = OperationOutcome.Succeeded, IsRunning = entry.IsRunning };
            await bus.TryPublishAsync(Answers.To(operation, result) with { EndedAt = Now }, cancellation);
        }
    }
}
