using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core.Maintenance;

/// <summary>Counts the votes that would remain without some nodes.</summary>
internal static class QuorumForecast
{
    /// <summary>The membership after a fence of these nodes. If recounted, the votes are those of the configuration.</summary>
    public static MembershipChanged Without(
        MembershipChanged live, ClusterConfiguration configuration, IReadOnlySet<NodeName> down, DateTimeOffset now, bool isRecounted)
    {
        MemberNode[] nodes =
        [
            .. live.Nodes.Select(node =>
                down.Contains(node.Name) && node is { Incarnation: not null, State: not (NodeState.Fenced or NodeState.Left) }
                    ? node with { State = NodeState.Fenced, Since = now } : node),
        ];
        (int votes, int needed) = isRecounted || configuration.Quorum.TieBreaker is not null
            ? Counted(VoteCount.Of(configuration, nodes))
            : (live.Votes - live.Nodes.Where(node => node.State == NodeState.Online && down.Contains(node.Name)).Sum(node => node.Votes),
                live.VotesNeeded);
        return live with
        {
            Generation = live.Generation + 1,
            Nodes = nodes,
            Votes = votes,
            VotesNeeded = needed,
            IsQuorate = live.IsQuorate && votes >= needed,
        };

        static (int, int) Counted(VoteCount count) => (count.Votes, count.Needed);
    }
}
