using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Model.Configuration;

/// <summary>The quorum rule, shared by the quorum service, <c>simulate</c> and <c>config apply</c>.</summary>
/// <param name="Votes">The votes present, including <paramref name="TieBreakerVotes"/>.</param>
/// <param name="Needed">The votes needed for quorum.</param>
/// <param name="TieBreakerVotes">The votes counted for <c>quorumd</c>; null if none is configured.</param>
public readonly record struct VoteCount(int Votes, int Needed, int? TieBreakerVotes)
{
    /// <summary>True if the votes suffice.</summary>
    public bool IsQuorate => Votes >= Needed;

    /// <summary>Counts the online members.</summary>
    public static VoteCount Of(ClusterConfiguration configuration, IEnumerable<MemberNode> members)
    {
        ILookup<bool, MemberNode> byPresence = members.ToLookup(node => node.State == NodeState.Online);
        return Of(configuration, byPresence[true].Select(node => (node.Name, node.Problems)))
            .Excusing(configuration, byPresence[false].Where(node => node.IsExcused).Select(node => node.Name));
    }

    /// <summary>Counts the nodes that are present. The tie-breaker can give them quorum, but never takes it away.</summary>
    public static VoteCount Of(
        ClusterConfiguration configuration, IEnumerable<(NodeName Name, IReadOnlyList<NodeProblem>? Problems)> present)
    {
        var nodes = present.Where(node => configuration.FindNode(node.Name) is not null).ToList();
        int votes = nodes.Sum(node => configuration.FindNode(node.Name)?.Votes ?? 0);
        if (configuration.Quorum.TieBreaker is not { } tieBreaker)
        {
            return new(votes, configuration.Quorum.VotesNeeded, null);
        }

        VoteCount without = new(votes, tieBreaker.NodeVotesNeeded, 0);
        VoteCount total = new(votes + tieBreaker.Votes, configuration.Quorum.VotesNeeded, tieBreaker.Votes);
        bool anyPasses = nodes.Any(node => tieBreaker.Heuristics.IsEmpty || node.Problems?.Any(IsAboutHeuristics) != true);
        return anyPasses && (total.IsQuorate || !without.IsQuorate) ? total : without;
    }

    /// <summary>Lowers the votes needed by those of absent nodes, but not below one. See <see cref="MemberNode.IsExcused"/>.</summary>
    public VoteCount Excusing(ClusterConfiguration configuration, IEnumerable<NodeName> absent) =>
        this with { Needed = Math.Max(1, Needed - absent.Sum(node => configuration.FindNode(node)?.Votes ?? 0)) };

    /// <summary>True for failed heuristics, and for heuristics that have not run yet.</summary>
    public static bool IsAboutHeuristics(NodeProblem problem) => problem.Check is TieBreaker.FailedCheck or TieBreaker.PendingCheck;
}
