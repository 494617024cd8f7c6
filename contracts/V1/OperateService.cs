using System.Text.Json.Serialization;

namespace Quorate.Contracts.V1;

/// <summary>
/// A scheduler orders one incarnation of one node to start, stop, probe or adjust one service; sent to that incarnation's own queue and
/// answered by <see cref="OperationEnded"/>. Sent again with a higher <see cref="Attempt"/> when the answer is late: the same
/// (service, epoch) is the same operation and gets the same answer (rule S8).
/// </summary>
public sealed record OperateService
{
    public required ServiceName Service { get; init; }

    /// <summary>Grows by one with every operation of the service; an executor refuses one that is not above its last.</summary>
    public required long Epoch { get; init; }

    /// <summary>From 1; only the transport differs between attempts of one epoch.</summary>
    public required int Attempt { get; init; }

    public required NodeAction Action { get; init; }

    public required NodeName Node { get; init; }

    public required Incarnation Incarnation { get; init; }

    /// <summary>The configuration that a start, condstop or condstart must use; stop and probe use the journalled tree (rule S10) and need this only if nothing was journalled.</summary>
    public required string ConfigurationDigest { get; init; }

    public required int ConfigurationVersion { get; init; }

    /// <summary>The other node of a migration: where a migrate goes to, where a receive or a start expects it from. Null for all else.</summary>
    public NodeName? Peer { get; init; }

    /// <summary>On a condstart of a renamed service: the old name, whose running resources it takes over. Null for all else.</summary>
    public ServiceName? RenamedFrom { get; init; }

    /// <summary>The node refuses the rename if it has begun an operation of this epoch, or a later one, on the old name.</summary>
    public long RenamedBelowEpoch { get; init; }

    /// <summary>
    /// The membership generation under which it was ordered, or ordered again. A node takes nothing that needs a lease from before the quorum
    /// formed that granted its lease: a database that went back has forgotten such an order (rule S14).
    /// </summary>
    public long Generation { get; init; }

    /// <summary>Why, for the node's log.</summary>
    public string Reason { get; init; } = "";

    /// <summary>True for a stop that an operator has confirmed. The node records the service as stopped and runs no agent.</summary>
    public bool IsConfirmedStopped { get; init; }

    /// <summary>On a resent stop that an operator has confirmed meanwhile: scripts whose stop returns 0 count as stopped.</summary>
    public bool TrustsScripts { get; init; }

    /// <summary>On a start: take over the running copy and run no start action. Refused unless the copy is complete.</summary>
    public bool Adopts { get; init; }

    /// <summary>The service's <c>priority</c>. Of the operations that wait for a slot on the node, the lowest number runs first.</summary>
    public int Priority { get; init; }

    /// <summary>True for a probe that only announces a stop, which follows once the service's dependents have stopped.</summary>
    public bool AnnouncesStop { get; init; }

    /// <summary>Set for a member of a clone.</summary>
    public CloneTransition? Transition { get; init; }

    /// <summary>On a convalesce: the resource to restart instead. The result names it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Resource { get; init; }

    /// <summary>The stored facts of the service; null for none. A node on which the service may run keeps its own instead.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ResourceFact>? Facts { get; init; }

    /// <summary>On a start: the subtrees, as <c>type:name</c>, that the service last ran without. They may fail again.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? RanWithout { get; init; }

    /// <summary>True for the start that an executor makes of a <see cref="PreparedStart"/>. Not serialized.</summary>
    internal bool IsPrepared { get; init; }
}
