using Quorate.Contracts.V1;

namespace Quorate.Contracts.Views;

/// <summary>A node as every interface shows it (DESIGN 5, "one schema").</summary>
public sealed record NodeView
{
    public required NodeName Name { get; init; }

    public required int Id { get; init; }

    public required NodeState State { get; init; }

    public required int Votes { get; init; }

    public Incarnation? Incarnation { get; init; }

    public required DateTimeOffset Since { get; init; }

    /// <summary>True while services are kept from it: an operator drained it, or it hands over what it runs.</summary>
    public bool IsDrained { get; init; }

    /// <summary>True while it was told to stop and has not left yet; it is drained then.</summary>
    public bool IsHandingOver { get; init; }

    /// <summary>What its guard does when its lease runs out, as confirmed by the node.</summary>
    public OnLeaseLoss OnLeaseLoss { get; init; }

    /// <summary>The node's failed health checks.</summary>
    public IReadOnlyList<NodeProblem> Problems { get; init => field = value ?? []; } = []; // Older schedulers omit it.

    /// <summary>Whether a quorum replica confirms this state; null from an older scheduler.</summary>
    public Freshness? Freshness { get; init; }
}
