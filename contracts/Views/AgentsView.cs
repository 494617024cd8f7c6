namespace Quorate.Contracts.Views;

/// <summary>The response of <c>GET /api/agents</c>.</summary>
public sealed record AgentsView
{
    public required IReadOnlyList<AgentView> Agents { get; init; }

    /// <summary>The nodes that responded. The agents of other nodes are unknown.</summary>
    public required IReadOnlyList<NodeName> Nodes { get; init; }
}
