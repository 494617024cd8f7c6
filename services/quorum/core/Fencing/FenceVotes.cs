using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;

namespace Quorate.Quorum.Core.Fencing;

/// <summary>Counts the votes that remain after a fence, for the <see cref="FencePolicy"/>.</summary>
internal static class FenceVotes
{
    /// <summary>True if other nodes remain, and they are quorate only with the target.</summary>
    /// <param name="target">The node to fence.</param>
    /// <param name="beingFenced">Nodes whose votes are about to go.</param>
    /// <param name="rows">Each node's current lease.</param>
    /// <param name="configuration">Gives the votes.</param>
    /// <param name="state">Names the nodes whose votes are not expected.</param>
    public static bool CostsQuorum(
        NodeName target, IReadOnlyCollection<NodeName> beingFenced, IEnumerable<LeaseRow> rows, ClusterConfiguration configuration,
        ArbiterState state)
    {
        ImmutableArray<LeaseRow> voting =
            [.. rows.Where(row => row.State == LeaseState.Live).Select(row => ReportedProblems.ApplicableTo(configuration, row))];
        ImmutableArray<LeaseRow> remaining = voting.RemoveAll(row => row.Node == target || beingFenced.Contains(row.Node));
        return voting.Length > 1 && voting.Any(row => row.Node == target)
            && !Membership.Count(configuration, remaining, state).IsQuorate;
    }
}
