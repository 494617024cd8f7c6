namespace Quorate.Contracts.Views;

/// <summary>Whether the machine of a node may go down, and whether it is back. From <c>GET /api/nodes/NAME/readiness</c>.</summary>
public sealed record NodeReadiness
{
    /// <summary>Why a drain would be refused now.</summary>
    public required IReadOnlyList<string> Obstacles { get; init; }

    /// <summary>What the absence of the machine costs even in a healthy cluster, such as its only server. A drain is not refused.</summary>
    public required IReadOnlyList<string> Cautions { get; init; }

    /// <summary>What does not work on the machine yet.</summary>
    public required IReadOnlyList<string> Missing { get; init; }

    /// <summary>What keeps the other machines from going down.</summary>
    public required IReadOnlyList<string> ObstaclesOfOthers { get; init; }

    /// <summary>The services that ran on the node when it was last drained.</summary>
    public required IReadOnlyList<ServiceName> Moved { get; init; }

    /// <summary>False while the node is drained and has not rebooted since.</summary>
    public required bool HasRestarted { get; init; }
}
