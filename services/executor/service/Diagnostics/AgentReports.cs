using System.Collections.Concurrent;
using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;

namespace Quorate.Executor.Service.Diagnostics;

/// <summary>Sends agent output to the schedulers: a failure at once through their durable queue, the rest with an inventory.</summary>
internal sealed class AgentReports(NodeName node, MessageRaiser messages, Func<ServiceName, long> epochOf, TimeProvider time)
{
    private const int PendingMax = 512;
    private const int BatchMax = 64;

    private readonly ConcurrentDictionary<ServiceName, ResourceTracker> _trackers = new();
    private readonly List<AgentRun> _pending = [];
    private readonly Lock _gate = new();

    public ResourceTracker Of(ServiceName service) =>
        _trackers.GetOrAdd(service, name => new ResourceTracker(name, node, () => epochOf(name), Send, time));

    /// <summary>Removes the next batch of successful runs, optionally of one service; null if there are none.</summary>
    public IReadOnlyList<AgentRun>? Take(ServiceName? service = null)
    {
        lock (_gate)
        {
            List<AgentRun> batch = [.. _pending.Where(run => service is null || run.Service == service).Take(BatchMax)];
            _pending.RemoveAll(batch.Contains);
            return batch.Count == 0 ? null : batch;
        }
    }

    private void Send(AgentRun run)
    {
        if (run.Failures > 0)
        {
            string line = new AgentOutput([.. run.Stdout], [.. run.Stderr], run.IsTruncated).LastLine;
            bool isRedundant = run.Summary.Contains(line.Split("ocf-exit-reason:")[^1].Trim(), StringComparison.Ordinal);
            string text = isRedundant ? run.Summary : $"{run.Summary}: {line}";
            messages.RaiseWith(run, CatalogueMessage.ResourceActionFailed, run.Service, [run.Service, node, text]);
            return;
        }

        lock (_gate)
        {
            _pending.Add(run);
            _pending.RemoveRange(0, Math.Max(0, _pending.Count - PendingMax));
        }
    }
}
