namespace Quorate.Contracts.V1;

/// <summary>
/// What an executor runs, from its journal and its probes. It is published on admission, when the node's queue was made anew, every ttl
/// after a change, and otherwise every 30 s. A scheduler compares it with its rows (rule S13).
/// </summary>
public sealed record NodeInventory
{
    public required NodeName Node { get; init; }

    public required Incarnation Incarnation { get; init; }

    /// <summary>Grows within the incarnation.</summary>
    public required long Sequence { get; init; }

    public required IReadOnlyList<InventoryEntry> Services { get; init; }

    /// <summary>True if the executor consumes <see cref="InspectNode"/>. Always true.</summary>
    public bool AcceptsInspection { get; init; }

    /// <summary>Set in an additional inventory that carries a <see cref="NodeInspected"/>.</summary>
    public NodeInspection? Inspection { get; init; }

    /// <summary>Successful actions with output since the previous inventory.</summary>
    public IReadOnlyList<AgentRun>? Runs { get; init; }

    /// <summary>Set in an additional inventory that carries a <see cref="CopiesSearched"/>.</summary>
    public IReadOnlyList<CopyFinding>? Findings { get; init; }

    /// <summary>The services that the node found outside cluster control and left for the scheduler to decide; null for none.</summary>
    public IReadOnlyList<ServiceName>? Unmanaged { get; init; }

    /// <summary>Carries an <see cref="AttributesReported"/>; null from a node that cannot run clones.</summary>
    public AttributeReport? Attributes { get; init; }

    /// <summary>Set in an additional inventory that carries a <see cref="StraysSurveyed"/>.</summary>
    public StraySurvey? Survey { get; init; }

    /// <summary>Carries a <see cref="StartsReported"/>; null from 0.5.0.</summary>
    public PreparedStartReport? Starts { get; init; }

    /// <summary>The newest membership generation of which the executor had learned; 0 from 0.5.0.</summary>
    public long Generation { get; init; }
}
