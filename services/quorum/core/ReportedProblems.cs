using Quorate.Contracts.V1;
using Quorate.Model.Configuration;

namespace Quorate.Quorum.Core;

/// <summary>Bounds the problems in a heartbeat. A malformed report is trimmed, because refusing it would cost the node its lease.</summary>
public static class ReportedProblems
{
    private const int ProblemsMax = 16;
    private const int TextLengthMax = 500;

    private static readonly NodeProblem Pending = new() { Check = TieBreaker.PendingCheck, Reason = "its heuristics have not run yet" };

    /// <summary>The problems as they are stored and published; null if there are none.</summary>
    public static IReadOnlyList<NodeProblem>? Of(NodeHeartbeat heartbeat)
    {
        NodeProblem[] problems = [.. (heartbeat.Problems ?? []).OfType<NodeProblem>().Take(ProblemsMax)
            .Select(problem => problem with { Check = OneLine(problem.Check), Reason = OneLine(problem.Reason) })];
        return heartbeat.HeuristicsPending ? [.. problems, Pending] : problems.Length == 0 ? null : problems;
    }

    /// <summary>Drops reports about heuristics if none are configured. A joining node does not know that yet.</summary>
    internal static LeaseRow ApplicableTo(ClusterConfiguration configuration, LeaseRow row) =>
        row.Problems is null || configuration.Quorum.TieBreaker is { Heuristics.IsEmpty: false } ? row : row with
        {
            Problems = row.Problems.Where(problem => !VoteCount.IsAboutHeuristics(problem)).ToArray() is [_, ..] left ? left : null,
        };

    /// <summary>True until a node that joined has run its heuristics.</summary>
    internal static bool IsPending(LeaseRow row) => row.Problems?.Any(problem => problem.Check == TieBreaker.PendingCheck) == true;

    private static string OneLine(string? text) => string.Concat(
        (text ?? "").EnumerateRunes().Take(TextLengthMax).Select(rune => System.Text.Rune.IsControl(rune) ? " " : rune.ToString()));
}
