using System.Collections.Immutable;

namespace Quorate.Model.Configuration;

/// <summary><c>quorumd</c>: the database takes the place of the quorum disk (docs/lease.md).</summary>
/// <param name="Votes">Counted while at least one online node passes its heuristics.</param>
/// <param name="NodeVotesNeeded">The votes with which the nodes alone are quorate.</param>
/// <param name="MinScore">The score with which a node passes.</param>
/// <param name="Heuristics">In document order. If empty, every node passes.</param>
public sealed record TieBreaker(int Votes, int NodeVotesNeeded, int MinScore, ImmutableArray<Heuristic> Heuristics)
{
    /// <summary>Names the problem of a node whose score is too low.</summary>
    public const string FailedCheck = "heuristics";

    /// <summary>Names the problem of a node that has joined and has no score yet.</summary>
    public const string PendingCheck = "heuristics-pending";
}
