using System.Collections.Immutable;
using Quorate.Contracts;

namespace Quorate.Scheduler.Core;

/// <summary>The recovery from a failed request check. It lasts until the check passes or is edited, or the service is disabled.</summary>
/// <param name="Nodes">The nodes that were tried, in name order.</param>
/// <param name="IsExhausted">True once no other node was left to try.</param>
internal sealed record FailingCheck(ImmutableArray<NodeName> Nodes, bool IsExhausted = false)
{
    public FailingCheck With(NodeName node) => this with { Nodes = [.. Nodes.Union([node]).Order()] };
}
