using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Quorum.Core;

/// <summary>
/// The nodes that a replica refused because their bus was silent (rule S3). A later incarnation of such a node gets no services until it
/// receives a response over the bus. It therefore need not be refused, which would fence the node again and again.
/// </summary>
internal sealed record BuslessNodes
{
    private static readonly NodeProblem Problem = new()
    {
        Check = "bus",
        Reason = "it receives nothing over the bus; check its connection to the active broker",
        BlocksStarts = true,
    };

    public static BuslessNodes None { get; } = new();

    private ImmutableDictionary<NodeName, Incarnation> Refused { get; init; } = ImmutableDictionary<NodeName, Incarnation>.Empty;

    /// <summary>True if the heartbeat is of such a later incarnation.</summary>
    public bool Excludes(NodeHeartbeat heartbeat) =>
        heartbeat.NewestBusAnswer == 0 && Refused.TryGetValue(heartbeat.Node, out Incarnation refused) && refused != heartbeat.Incarnation;

    /// <summary>Adds the failed health check to the heartbeat of an excluded incarnation.</summary>
    public NodeHeartbeat Mark(NodeHeartbeat heartbeat) =>
        Excludes(heartbeat) ? heartbeat with { Problems = [Problem, .. heartbeat.Problems ?? []] } : heartbeat;

    public BuslessNodes Note(NodeHeartbeat heartbeat, bool isRefused, TimeSpan busGrace)
    {
        if (heartbeat.NewestBusAnswer > 0 && heartbeat.Sequence - heartbeat.NewestBusAnswer <= busGrace.TotalMilliseconds)
        {
            return this with { Refused = Refused.Remove(heartbeat.Node) };
        }

        return isRefused && !Excludes(heartbeat) ? this with { Refused = Refused.SetItem(heartbeat.Node, heartbeat.Incarnation) } : this;
    }
}
