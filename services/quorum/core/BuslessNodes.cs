using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model;

namespace Quorate.Quorum.Core;

/// <summary>Marks the nodes that have lost the bus while it works for others (rule S3). The mark is stored with the lease.</summary>
/// <remarks>
/// The next incarnation of a marked node gets no services until it receives a response over the bus. It therefore need not be refused,
/// which would fence the node again and again.
/// </remarks>
internal sealed record BuslessNodes
{
    /// <summary>A node tests the bus every 5 s. This part of the bus grace is 7.5 s or more.</summary>
    private const int OverdueDivisor = 6;

    /// <summary>After an outage of the broker, the nodes reconnect within this part of the bus grace of each other.</summary>
    private const int ReconnectDivisor = 15;

    public static BuslessNodes None { get; } = new();

    /// <summary>When each overdue incarnation is to be marked, on the replica's clock.</summary>
    private ImmutableDictionary<NodeName, (Incarnation Incarnation, TimeSpan At)> Due { get; init; } = [];

    /// <summary>True if the heartbeat is of such a next incarnation.</summary>
    public static bool Excludes(NodeHeartbeat heartbeat, LeaseRow? stored) => heartbeat.NewestBusAnswer == 0 && stored is not null
        && (BusProblems.HasRejoined(stored.Problems)
            || (stored.Incarnation != heartbeat.Incarnation && BusProblems.IsSilent(stored.Problems)));

    public NodeHeartbeat Mark(NodeHeartbeat heartbeat, LeaseRow? stored, TimeSpan now, TimeSpan busGrace)
    {
        bool isOverdue = heartbeat.NewestBusAnswer == 0
            || heartbeat.Sequence - heartbeat.NewestBusAnswer > (busGrace / OverdueDivisor).TotalMilliseconds;
        NodeProblem? problem = Excludes(heartbeat, stored) ? BusProblems.Rejoined
            : isOverdue && (BusProblems.IsSilent(stored?.Problems) || DueAt(heartbeat) <= now) ? BusProblems.Silent : null;
        return problem is null ? heartbeat : heartbeat with { Problems = [problem, .. heartbeat.Problems ?? []] };
    }

    /// <param name="heartbeat">The node's latest.</param>
    /// <param name="silentSince">When the node last received a response over the bus, on the replica's clock.</param>
    /// <param name="workedAt">When the bus was last seen to work for another node.</param>
    /// <param name="busGrace">The silence after which a node is refused.</param>
    public BuslessNodes Note(NodeHeartbeat heartbeat, TimeSpan silentSince, TimeSpan? workedAt, TimeSpan busGrace) => this with
    {
        Due = workedAt is { } seen && seen - silentSince > busGrace / OverdueDivisor
            ? Due.SetItem(heartbeat.Node, (heartbeat.Incarnation, DueAt(heartbeat) ?? seen + (busGrace / ReconnectDivisor)))
            : Due.Remove(heartbeat.Node),
    };

    private TimeSpan? DueAt(NodeHeartbeat heartbeat) =>
        Due.TryGetValue(heartbeat.Node, out var due) && due.Incarnation == heartbeat.Incarnation ? due.At : null;
}
