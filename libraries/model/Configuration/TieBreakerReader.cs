using System.Collections.Immutable;
using System.Xml.Linq;

namespace Quorate.Model.Configuration;

/// <summary>Reads <c>quorumd</c>. Source: qdisk(5).</summary>
/// <remarks>Every finding is a warning: stored configurations were accepted when this element was ignored.</remarks>
internal static class TieBreakerReader
{
    private const int HeuristicsMax = 10;

    /// <summary>Bounds intervals and counts, so that their products fit a timer.</summary>
    private const int TimingMax = 1_000;
    private const int WeightMax = 1_000_000;
    private const int WindowSecondsMin = 3;
    private const int TimeoutSecondsMin = 5;
    private const string Default = "the default is used";

    public static TieBreaker Read(XElement quorumd, int nodes, int nodeVotesNeeded, TimeSpan? token, ProblemList problems)
    {
        int votes = quorumd.Number("votes", least: 0, Default, problems, WeightMax) ?? Math.Max(0, nodes - 1);
        if ((quorumd.Text("label") ?? quorumd.Text("device")) is { } disk)
        {
            problems.Warning(ProblemCode.QuorumDiskIgnored, quorumd,
                $"the database replaces quorum disk \"{disk}\" as the tie-breaker, with votes=\"{votes}\"; the disk is not used");
        }

        // The database always decides a partition, which is all that master_wins asks for.
        _ = quorumd.Boolean("master_wins", ifAbsent: false, problems);
        int interval = Timing(quorumd, "interval", problems) ?? 1;
        int window = Timing(quorumd, "tko", problems) is { } tko ? interval * (tko - 1) : (int)(token?.TotalSeconds ?? 0) / 3;
        ImmutableArray<Heuristic> heuristics = ReadHeuristics(quorumd, Math.Max(window, WindowSecondsMin), problems);
        int total = heuristics.Sum(heuristic => heuristic.Score);
        int minScore = quorumd.Number("min_score", least: 0, Default, problems) is > 0 and int given ? given : (total + 1) / 2;
        if (minScore > total && !heuristics.IsEmpty)
        {
            problems.Warning(ProblemCode.HeuristicUnusable, quorumd,
                $"min_score=\"{minScore}\" exceeds the total score of {total}: no node can pass, so the votes of <quorumd> never count");
        }

        return new TieBreaker(votes, nodeVotesNeeded, minScore, heuristics);
    }

    private static ImmutableArray<Heuristic> ReadHeuristics(XElement quorumd, int windowSeconds, ProblemList problems)
    {
        List<Heuristic> heuristics = [];
        foreach (XElement element in quorumd.Elements("heuristic"))
        {
            if (element.Text("program") is not { } program || heuristics.Count == HeuristicsMax)
            {
                string reason = heuristics.Count == HeuristicsMax ? $"at most {HeuristicsMax} are supported" : "it has no program";
                problems.Warning(ProblemCode.HeuristicUnusable, element, $"<heuristic> is ignored: {reason}");
                continue;
            }

            int score = element.Number("score", least: 1, Default, problems, WeightMax) ?? 1;
            int interval = Timing(element, "interval", problems) ?? (windowSeconds < TimeoutSecondsMin ? 1 : 2);
            int tko = Timing(element, "tko", problems) ?? Math.Max(1, windowSeconds / interval);
            int timeout = Math.Max(TimeoutSecondsMin, Math.Max(windowSeconds, interval * tko));
            heuristics.Add(new Heuristic(program, score, TimeSpan.FromSeconds(interval), tko, TimeSpan.FromSeconds(timeout)));
        }

        return [.. heuristics];
    }

    private static int? Timing(XElement element, string attribute, ProblemList problems) =>
        element.Number(attribute, least: 1, Default, problems, TimingMax);
}
