namespace Quorate.Contracts.Views;

/// <summary>The last placement decision for a service, with each node's score and objection at that time.</summary>
public sealed record LastPlacementView
{
    public required DateTimeOffset At { get; init; }

    /// <summary><c>start takeover relocate migrate</c>, or <c>giveup</c> when no node could take it.</summary>
    public required string Action { get; init; }

    /// <summary>The node that was chosen; null for none.</summary>
    public NodeName? Node { get; init; }

    /// <summary>The reason for the decision.</summary>
    public required string Reason { get; init; }

    /// <summary>Every node configured then, in the configured order.</summary>
    public required IReadOnlyList<NodeScoreView> Nodes { get; init; }
}
