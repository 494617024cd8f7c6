using System.Collections.Concurrent;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Access;
using Quorate.Hosting.Settings;

namespace Quorate.Scheduler.Service.Health;

/// <summary>While the stored state is not fresh, finds out from the quorum replicas whether a successor has taken a service over.</summary>
internal sealed class TakeoverLookup(QuorateOptions options, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(1);

    /// <summary>A probe waits no longer for a replica on a dead machine. Probes need no token, so that they share one request.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromMilliseconds(200);

    private readonly ReplicaClient _replicas = new(options);
    private readonly Lock _gate = new();

    /// <summary>The last ended incarnation of each node.</summary>
    private readonly ConcurrentDictionary<NodeName, Incarnation> _ended = new();
    private Task _asking = Task.CompletedTask;

    /// <summary>The service with its successor as the owner, if its owner has ended; otherwise unchanged.</summary>
    public async Task<ServiceView> ApplyAsync(ServiceView service)
    {
        if (service is not { Freshness: not Freshness.Fresh, Successor: { } successor, Owner: { } owner })
        {
            return service;
        }

        if (!HasEnded())
        {
            await AskAsync();
        }

        return HasEnded() ? service with { Owner = successor, LastOwner = owner, Successor = null } : service;

        bool HasEnded() => _ended.TryGetValue(owner, out Incarnation ended) && ended == service.OwnerIncarnation;
    }

    public void Dispose() => _replicas.Dispose();

    private Task AskAsync()
    {
        lock (_gate)
        {
            if (_asking.IsCompleted)
            {
                _replicas.Servers.ToList().ForEach(replica => _ = AskAsync(replica));
                _asking = Task.Delay(WaitMax, time);
            }

            return _asking;
        }
    }

    private async Task AskAsync(Uri replica)
    {
        using CancellationTokenSource limit = new(RequestTimeout);
        EndedIncarnation[]? ends = (await _replicas.SendAsync<EndedIncarnation[]>(replica, EndedIncarnation.Route, null, limit.Token)).Body;
        foreach (EndedIncarnation end in ends ?? [])
        {
            _ended[end.Node] = end.Incarnation;
        }
    }
}
