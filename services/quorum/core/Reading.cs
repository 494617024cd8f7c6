using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Failsafe;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Quorum.Core;

/// <summary>What a replica read in one tick, and when by its own monotonic clock.</summary>
public sealed record Reading
{
    /// <summary>Just before the rows were requested. What was true before and is true in them was true until here at least.</summary>
    public required TimeSpan BeganAt { get; init; }

    /// <summary>Just after the rows had arrived. What is new in this reading is true since here at the latest.</summary>
    public required TimeSpan EndedAt { get; init; }

    public required ArbiterState Arbiter { get; init; }

    /// <summary>Each node's current row.</summary>
    public required ImmutableArray<LeaseRow> Rows { get; init; }

    /// <summary>The fencings that are not done.</summary>
    public ImmutableArray<FenceRow> Fences { get; init; } = [];

    /// <summary>True when this replica failed to store heartbeats since the reading before: it cannot tell silence from its own failure.</summary>
    public bool RenewalsFailed { get; init; }

    /// <summary>When this replica saw the renewal in each row committed, for those that it handled itself.</summary>
    public ImmutableDictionary<Fact, TimeSpan> RenewedAt { get; init; } = ImmutableDictionary<Fact, TimeSpan>.Empty;

    /// <summary>When this replica last extended the lease of each node. The node was not silent then, whatever its row says.</summary>
    public ImmutableDictionary<NodeName, TimeSpan> ExtendedAt { get; init; } = ImmutableDictionary<NodeName, TimeSpan>.Empty;

    /// <summary>Since when a node is silent or lost, where two replicas agree on that without the database (rule S2).</summary>
    internal ImmutableDictionary<Fact, TimeSpan> WitnessedSince { get; init; } = ImmutableDictionary<Fact, TimeSpan>.Empty;

    /// <summary>The nodes whose lease a majority may still extend, each with the replicas that have not reported (rule S15).</summary>
    public ImmutableSortedDictionary<NodeName, ReplicaSet> MissingReports { get; init; } =
        ImmutableSortedDictionary<NodeName, ReplicaSet>.Empty;

    /// <summary>The lost incarnations whose lease no majority will extend again (rule S15).</summary>
    internal ImmutableHashSet<Incarnation> Unrenewable { get; init; } = [];

    /// <summary>The end of the last time in which this replica reached no other; null if no such time has ended.</summary>
    internal TimeSpan? IsolatedUntil { get; init; }

    /// <summary>How many other replicas have ever reported to this one.</summary>
    internal int Peers { get; init; }

    /// <summary>True if the heartbeats of a live node do not arrive at this replica.</summary>
    internal bool MissesNode { get; init; }
}
