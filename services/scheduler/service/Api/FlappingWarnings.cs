using Quorate.Contracts.Views;
using Quorate.Hosting.Outbox;
using Quorate.Model;

namespace Quorate.Scheduler.Service.Api;

/// <summary>One warning for each flapping node.</summary>
internal sealed class FlappingWarnings : IWarningSource
{
    /// <inheritdoc/>
    public Task<IEnumerable<WarningView>> ReadAsync(UnitOfWork work, ClusterView cluster, CancellationToken ct) => Task.FromResult(
        cluster.Nodes.Where(node => node.IsFlapping).Select(node => new WarningView
        {
            Kind = "node-flapping",
            Subject = node.Name.Value,
            Text = $"Node {node.Name} is flapping: {NodeFlapping.Reason}. "
                + "Check its network, power and load. Drain it, or set failback_delay, to keep services from returning to it.",
        }));
}
