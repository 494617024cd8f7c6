using System.Collections.Immutable;
using System.Xml.Linq;

namespace Quorate.Model.Configuration;

/// <summary>Reads <c>cman</c> and <c>totem</c>: how votes become quorum.</summary>
/// <remarks>Source: DESIGN 4, votes as in cman(5); rgmanager.md 1.1 for the token.</remarks>
internal static class QuorumReader
{
    private const int TwoNodes = 2;

    public static QuorumSettings Read(XElement root, ImmutableArray<ClusterNode> nodes, bool hasServices, ProblemList problems)
    {
        XElement? cman = ClusterConfigurationReader.Section(root, "cman", problems);
        XElement? totem = ClusterConfigurationReader.Section(root, "totem", problems);
        // The database decides which of two nodes continues, so that a single vote cannot cause split-brain.
        bool isByDefault = nodes is [{ Votes: > 0 } first, var second] && first.Votes == second.Votes && root.Element("quorumd") is null
            && cman?.Text("two_node") is null && cman?.Text("expected_votes") is null or "1";
        bool isTwoNode = isByDefault || IsTwoNode(cman, nodes, problems);
        QuorumSettings ofNodes = new(nodes.Sum(node => node.Votes), isTwoNode, Token(totem, problems))
        {
            IsTwoNodeByDefault = isByDefault,
        };
        TieBreaker? tieBreaker = root.Element("quorumd") is { } quorumd
            ? TieBreakerReader.Read(quorumd, nodes.Length, ofNodes.VotesNeeded, ofNodes.Token, problems)
            : null;
        foreach (XElement repeated in root.Elements("quorumd").Skip(1))
        {
            problems.NoEffect(repeated, "only the first <quorumd> is read");
        }

        if (!isTwoNode && nodes.Length == TwoNodes && hasServices && nodes[0].Votes == nodes[1].Votes && tieBreaker is not { Votes: > 0 })
        {
            problems.Warning(
                ProblemCode.TwoNodesNeedEachOther,
                cman ?? root,
                "neither of the two nodes has quorum alone, so no service survives the loss of a node; set "
                + "<cman two_node=\"1\" expected_votes=\"1\"/>");
        }

        return ofNodes with { ExpectedVotes = ExpectedVotes(cman, nodes, isTwoNode, tieBreaker, problems), TieBreaker = tieBreaker };
    }

    private static bool IsTwoNode(XElement? cman, ImmutableArray<ClusterNode> nodes, ProblemList problems)
    {
        if (cman?.Boolean("two_node", ifAbsent: false, problems) is not true)
        {
            return false;
        }

        if (nodes.Length == TwoNodes)
        {
            return true;
        }

        problems.Warning(ProblemCode.NotTwoNodes, cman, $"two_node needs exactly two nodes, this cluster has {nodes.Length}; it is ignored");
        return false;
    }

    private static int ExpectedVotes(
        XElement? cman, ImmutableArray<ClusterNode> nodes, bool isTwoNode, TieBreaker? tieBreaker, ProblemList problems)
    {
        int sum = nodes.Sum(node => node.Votes) + (tieBreaker?.Votes ?? 0);
        string voters = tieBreaker is null ? "the nodes" : "the nodes and <quorumd>";
        if (cman?.Number("expected_votes", least: 1,
            $"the total of {sum} votes is used", problems) is not { } expected || isTwoNode || nodes.IsEmpty)
        {
            return sum;
        }

        if (expected < sum)
        {
            problems.Warning(
                ProblemCode.ExpectedVotesTooFew, cman,
                $"expected_votes=\"{expected}\" is less than the {sum} votes of {voters}; {sum} are used to prevent split-brain");
            return sum;
        }

        if (expected == sum)
        {
            return sum;
        }

        if (tieBreaker is not null)
        {
            problems.Warning(ProblemCode.ExpectedVotesTooMany, cman,
                $"expected_votes=\"{expected}\" is more than the {sum} votes of {voters}; "
                + $"quorum needs {(expected / 2) + 1} of them, or {tieBreaker.NodeVotesNeeded} node votes");
            return expected;
        }

        ReportTooMany(cman, expected, sum, problems);
        return expected;
    }

    private static void ReportTooMany(XElement cman, int expected, int sum, ProblemList problems)
    {
        int needed = (expected / 2) + 1;
        if (needed > sum)
        {
            problems.Error(
                ProblemCode.ExpectedVotesTooMany, cman, $"expected_votes=\"{expected}\" needs {needed} votes for quorum, all nodes together have {sum}: quorum can never form");
        }
        else
        {
            problems.Warning(
                ProblemCode.ExpectedVotesTooMany, cman,
                $"expected_votes=\"{expected}\" is more than the {sum} votes of the nodes; quorum needs {needed} of them");
        }
    }

    private static TimeSpan? Token(XElement? totem, ProblemList problems)
    {
        if (totem?.Number("token", least: 1, "the default is used", problems) is not { } milliseconds)
        {
            return null;
        }

        if (milliseconds is < ConfigurationLimits.LeaseMillisecondsMin or > ConfigurationLimits.LeaseMillisecondsMax)
        {
            // Earlier releases stored such values, so this is an error only in a new configuration.
            problems.Warning(ProblemCode.LeaseTimeOutOfRange, totem,
                $"token=\"{milliseconds}\" is the lease time in milliseconds, and must be {ConfigurationLimits.LeaseMillisecondsMin} to "
                + $"{ConfigurationLimits.LeaseMillisecondsMax}");
        }

        return TimeSpan.FromMilliseconds(milliseconds);
    }
}
