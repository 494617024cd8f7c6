using System.Text.Json.Serialization;

namespace Quorate.Contracts.V1;

/// <summary>
/// "I am here", sent by an executor every ttl/5 over the bus and over HTTP straight to each quorum replica; the same sequence may
/// arrive on both paths. Answered by <see cref="HeartbeatAnswer"/>. Safe to receive twice, late or never (rule S3).
/// </summary>
public sealed record NodeHeartbeat : IJsonOnDeserialized
{
    private readonly bool? _startsOnExtension;

    public required NodeName Node { get; init; }

    public required Incarnation Incarnation { get; init; }

    /// <summary>Grows with every heartbeat of this incarnation, across restarts of its executor too.</summary>
    public required long Sequence { get; init; }

    /// <summary>The newest sequence this executor holds an answer for; 0 before the first. A node that hears no answers is not renewed (S3).</summary>
    public required long NewestAnswer { get; init; }

    /// <summary>The newest sequence whose answer came back over the bus; 0 before the first.</summary>
    public required long NewestBusAnswer { get; init; }

    /// <summary>What this node promises to do when its lease runs out; stored with the lease (S4).</summary>
    public required NodePromise Promise { get; init; }

    /// <summary>
    /// The IDs of the quorum replicas whose majority may extend this lease (S15), at most 32; stored when this heartbeat is granted.
    /// Empty turns failsafe off for this node. Null leaves the stored set unchanged.
    /// </summary>
    public IReadOnlyList<string>? FailsafeReplicas { get; init; }

    /// <summary>Earlier incarnations of this node that its guard proved ended: all their services stopped. Empty as a rule.</summary>
    public IReadOnlyList<Incarnation> ProvenEnded { get; init; } = [];

    /// <summary>
    /// The furthest point of the arbiter in any answer this executor ever got; null before the first. An arbiter that is behind it went back,
    /// and grants nothing (S14).
    /// </summary>
    public ArbiterPoint? HighestArbiter { get; init; }

    /// <summary>True once this incarnation was given a lease. An arbiter that does not know it has forgotten that (S14).</summary>
    public bool HasHeldLease { get; init; }

    /// <summary>True once the node was told to stop: its services move to other nodes, one at a time, before it leaves.</summary>
    public bool HandingOver { get; init; }

    /// <summary>True on the last heartbeat of an incarnation that stopped everything it ran and proved it.</summary>
    public bool Leaving { get; init; }

    /// <summary>The node's failed health checks; null if there are none.</summary>
    public IReadOnlyList<NodeProblem>? Problems { get; init; }

    /// <summary>True from joining until the node has run the <c>quorumd</c> heuristics, or has learned that there are none.</summary>
    public bool HeuristicsPending { get; init; }

    /// <summary>True if the executor responds to <see cref="SearchForCopies"/>. Always true.</summary>
    public bool CanSearch { get; init; }

    /// <summary>True from a join with <c>--adopt</c> until the node runs nothing outside cluster control.</summary>
    public bool IsAdopting { get; init; }

    /// <summary>Identifies the machine's boot, in 1 to 64 letters, digits, '-', '_' and '.'; null if <c>/proc</c> hides it.</summary>
    public string? Boot { get; init; }

    /// <summary>True if the node starts services without waiting for a renewal (S15).</summary>
    public bool StartsOnExtension { get => _startsOnExtension ?? false; init => _startsOnExtension = value; }

    /// <summary>True while a takeover waits for this renewal. A replica that may extend the lease then awaits no commit.</summary>
    public bool IsUrgent { get; init; }

    /// <summary>True if all replicas renewed the previous heartbeat and no order has arrived since. It needs no commit (S21).</summary>
    public bool IsRoutine { get; init; }

    /// <summary>True if read from JSON that has neither of the two fields of 0.5.0. Later releases always write the flag.</summary>
    internal bool IsFromUnsupportedRelease { get; private set; }

    void IJsonOnDeserialized.OnDeserialized() => IsFromUnsupportedRelease = _startsOnExtension is null && Boot is null;
}
