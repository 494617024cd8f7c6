using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Outbox;

namespace Quorate.Scheduler.Service.Api;

/// <summary>One warning for each failed health check of a node.</summary>
internal sealed class NodeWarnings : IWarningSource
{
    /// <inheritdoc/>
    public Task<IEnumerable<WarningView>> ReadAsync(UnitOfWork work, ClusterView cluster, CancellationToken ct) => Task.FromResult(
        cluster.Nodes.SelectMany(node => node.Problems.Select(problem => new WarningView
        {
            Kind = problem.Check,
            Code = "node-unhealthy",
            Subject = node.Name.Value,
            Text = $"Node {node.Name}: {problem.Reason.TrimEnd('.')}. {EffectOf(problem)}",
        })));

    private static string EffectOf(NodeProblem problem) =>
        (problem.BlocksStarts ? "The node starts no services" : "The node is used only as a last resort")
        + (problem.MovesServices ? ", and its services move to healthy nodes where possible." : ".");
}
