using Quorate.Contracts.V1;

namespace Quorate.Quorum.Core;

/// <summary>Bounds the problems in a heartbeat. A malformed report is trimmed, because refusing it would cost the node its lease.</summary>
public static class ReportedProblems
{
    private const int ProblemsMax = 16;
    private const int TextLengthMax = 500;

    /// <summary>The problems as they are stored and published; null if there are none.</summary>
    public static IReadOnlyList<NodeProblem>? Of(NodeHeartbeat heartbeat)
    {
        NodeProblem[] problems = [.. (heartbeat.Problems ?? []).OfType<NodeProblem>().Take(ProblemsMax)
            .Select(problem => problem with { Check = OneLine(problem.Check), Reason = OneLine(problem.Reason) })];
        return problems.Length == 0 ? null : problems;
    }

    private static string OneLine(string? text) => string.Concat(
        (text ?? "").EnumerateRunes().Take(TextLengthMax).Select(rune => System.Text.Rune.IsControl(rune) ? " " : rune.ToString()));
}
