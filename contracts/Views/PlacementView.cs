using System.Text.Json.Serialization;

namespace Quorate.Contracts.Views;

/// <summary>The stored state of a service and the placement decision that the scheduler would make now.</summary>
public sealed record PlacementView
{
    public required ServiceView Service { get; init; }

    /// <summary>
    /// The planned action: <c>leavealone start takeover relocate migrate stay stop condstop condstart replace release markremoved
    /// awaitfencing markdisabled giveup</c>; <c>none</c> if the service is excluded from placement.
    /// </summary>
    public required string Action { get; init; }

    /// <summary>The target node, or the owner if the service stays; null if it would not run.</summary>
    public NodeName? Node { get; init; }

    /// <summary>The reason for the action.</summary>
    public required string Reason { get; init; }

    /// <summary>Every configured node, in the configured order.</summary>
    public required IReadOnlyList<NodeScoreView> Nodes { get; init; }

    /// <summary>The last placement decision; null if the service was never placed.</summary>
    public LastPlacementView? Last { get; init; }

    /// <summary>The root cause and the next step.</summary>
    public DiagnosisView? Diagnosis { get; init; }

    /// <summary>For a whole clone: the member that decides its health. The plan and the diagnosis are that member's.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ServiceView? Member { get; init; }

    /// <summary>The permitted nodes on which it has not run with its present resources; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<NodeName>? UntriedNodes { get; init; }
}
