using System.Collections.Immutable;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;

namespace Quorate.Executor.Core.Health;

/// <summary>The results of a node's heuristics. As in qdiskd, a joining node's heuristic is down until it has passed once.</summary>
/// <param name="Settings">The heuristics and the required score.</param>
public sealed record HeuristicScore(TieBreaker Settings)
{
    /// <summary>By position of the heuristic: how many more failures take it down; 0 if it is down.</summary>
    private ImmutableSortedDictionary<int, int> FailuresLeft { get; init; } = ImmutableSortedDictionary<int, int>.Empty;

    /// <summary>True on a node that is already a member. Its first failures are tolerated like any others.</summary>
    public bool IsMember { get; init; }

    /// <summary>True once the node passes, or every heuristic has a result.</summary>
    public bool IsKnown => Score >= Settings.MinScore || FailuresLeft.Count == Settings.Heuristics.Length;

    /// <summary>Null unless the score is known to be too low.</summary>
    public NodeProblem? Problem => !IsKnown || Score >= Settings.MinScore ? null : new NodeProblem
    {
        Check = TieBreaker.FailedCheck,
        Reason = $"quorumd heuristic score {Score} is below min_score {Settings.MinScore}"
            + string.Concat(FailuresLeft.Where(pair => pair.Value == 0).Select(pair => $", heuristic {NameOf(pair.Key)} is down")),
        MovesServices = true,
    };

    private int Score => FailuresLeft.Where(pair => pair.Value > 0).Sum(pair => Settings.Heuristics[pair.Key].Score);

    /// <summary>The score after one run.</summary>
    /// <param name="index">The position of the heuristic, from 0.</param>
    /// <param name="exitCode">Null if the run timed out.</param>
    public HeuristicScore After(int index, int? exitCode) => this with
    {
        FailuresLeft = FailuresLeft.SetItem(index, exitCode switch
        {
            0 => Settings.Heuristics[index].FailuresMax,
            null => 0,
            _ => Math.Max(0, FailuresLeft.GetValueOrDefault(index, IsMember ? Settings.Heuristics[index].FailuresMax : 0) - 1),
        }),
    };

    /// <summary>Only the first word of the command: arguments may hold passwords, and observers can read the status.</summary>
    private string NameOf(int index) => $"{index + 1} ({Settings.Heuristics[index].Program.Trim().Split(' ', '\t', '\n', '=')[0]})";
}
