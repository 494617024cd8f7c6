namespace Quorate.Contracts.V1;

/// <summary>A failed health check of a node. The node reports it in every heartbeat until the check passes again.</summary>
public sealed record NodeProblem
{
    /// <summary>Names the check, such as <c>state-disk</c>, <c>heuristics</c> or <c>unfence</c>. Unique per node.</summary>
    public required string Check { get; init; }

    /// <summary>What failed, for an operator.</summary>
    public required string Reason { get; init; }

    /// <summary>True if no service may start on the node. If false, the node takes only services that no healthy node can take.</summary>
    public bool BlocksStarts { get; init; }

    /// <summary>True if running services move to healthy nodes. A service that no other node can take keeps running.</summary>
    public bool MovesServices { get; init; }
}
