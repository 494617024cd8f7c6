using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Domains;

namespace Quorate.Scheduler.Core.Placement.Layouts;

/// <summary>The nodes that a service could get if no other service were in the way, in the order in which a search tries them.</summary>
internal static class EligibleNodes
{
    public static int[] Of(Layout layout, LayoutEntry entry) => entry.Eligible ??= Find(layout, entry);

    private static int[] Find(Layout layout, LayoutEntry entry)
    {
        (Board board, ServiceDefinition definition, ServiceRecord record) = (layout.Board, entry.Definition, entry.Record);
        MembershipView membership = board.Situation.Membership;
        ImmutableArray<Score> scores = board.Census.DomainScoresOf(definition, record);
        (int origin, int last) = (board.IndexOf(record.Journey?.Origin), board.IndexOf(record.StoppedFor?.Node));
        FailoverDomain? domain = FailoverDomainScore.DomainOf(definition, board.Situation.Configuration);
        List<(int Kind, int Unmet, int Score, int Rank, int Fullness, int Load, int Node)> found = new(scores.Length);
        for (int node = 0; node < scores.Length; node++)
        {
            NodeName name = board.Nodes[node].Name;
            bool isPlanned = node == entry.First && entry.Plan?.Node == name && entry.Plan.Action != PlacementAction.LeaveAlone;
            if (node == entry.Home || isPlanned || (scores[node] > Score.Illegal && IsAllowed(board, entry, node)))
            {
                int kind = node == entry.Home ? 0 : node == entry.First ? 1
                    : node == origin || !membership.IsAvailable(name) ? 4 : node == last ? 2 : 3;
                found.Add((kind, NodeScorers.UnmetPreferences(board, definition, name), Score.Best - scores[node],
                    FailoverDomainScore.RankOf(name, definition, domain), board.Room?.Fullness(definition, record, node) ?? 0,
                    layout.ServicesOn(node), node));
            }
        }

        found.Sort();
        return [.. found.Select(each => each.Node)];
    }

    private static bool IsAllowed(Board board, LayoutEntry entry, int node)
    {
        (NodeName name, MembershipView membership) = (board.Nodes[node].Name, board.Situation.Membership);
        foreach (Demand demand in entry.Demands)
        {
            if (demand.Value > demand.Supply.Offered[node])
            {
                return false;
            }
        }

        // A running service is not sent back to where its move has failed, and no replica that is behind is promoted to gain room.
        return NodeFilters.OfServiceAlone.Objection(new(board, entry.Record, entry.Definition, node)) is null
            && (entry.Record.Owner != name || NodeBans.Find(entry.Record, name, board.Situation.Now) is null)
            && (!entry.IsRunning
                || (membership.IsAvailable(name) && !NodeFailures.Has(entry.Record, name, membership, DateTimeOffset.MinValue)))
            && (entry.Definition.InClone is not { IsRole: true } || node == entry.First
                || (name != entry.Record.Journey?.Origin && name != entry.Record.Owner
                    && Promotion.WhyBehind(board, entry.Definition, name) is null));
    }
}
