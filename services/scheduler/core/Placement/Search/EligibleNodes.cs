using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Domains;
using Quorate.Scheduler.Core.Placement.Capacity;
using Quorate.Scheduler.Core.Placement.Clones;
using Quorate.Scheduler.Core.Placement.Rules;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Search;

/// <summary>The nodes that a service could get if no other service were in the way, in the order in which a search tries them.</summary>
internal static class EligibleNodes
{
    public static int[] Of(Assignment assignment, SearchEntry entry) => entry.Eligible ??= Find(assignment, entry);

    private static int[] Find(Assignment assignment, SearchEntry entry)
    {
        (PlacementState state, ServiceDefinition definition, ServiceRecord record) = (assignment.State, entry.Definition, entry.Record);
        MembershipView membership = state.Membership;
        ImmutableArray<Score> scores = state.Index.DomainScoresOf(definition, record);
        (int origin, int last) = (state.IndexOf(record.Journey?.Origin), state.IndexOf(record.StoppedFor?.Node));
        FailoverDomain? domain = FailoverDomainScore.DomainOf(definition, state.Configuration);
        List<(int Kind, int Unmet, int Score, int Rank, int Fullness, int Load, int Node)> found = new(scores.Length);
        for (int node = 0; node < scores.Length; node++)
        {
            NodeName name = state.Nodes[node].Name;
            bool isPlanned = node == entry.First && entry.Plan?.Node == name && entry.Plan.Action != PlacementAction.LeaveAlone;
            if (node == entry.Home || isPlanned || (scores[node] > Score.Illegal && IsAllowed(state, entry, node)))
            {
                int kind = node == entry.Home ? 0 : node == entry.First ? 1
                    : node == origin || !membership.IsAvailable(name) ? 4 : node == last ? 2 : 3;
                found.Add((kind, NodeScorers.UnmetPreferences(state, definition, name), Score.Best - scores[node],
                    FailoverDomainScore.RankOf(name, definition, domain), state.Capacity?.Fullness(definition, record, node) ?? 0,
                    assignment.Occupancy.ServicesOn(node), node));
            }
        }

        found.Sort();
        return [.. found.Select(each => each.Node)];
    }

    private static bool IsAllowed(PlacementState state, SearchEntry entry, int node)
    {
        (NodeName name, MembershipView membership) = (state.Nodes[node].Name, state.Membership);
        foreach (Demand demand in entry.Demands)
        {
            if (demand.Value > demand.Supply.Offered[node])
            {
                return false;
            }
        }

        // A running service is not sent back to where its move has failed, and no replica that is behind is promoted to gain room.
        return NodeFilters.OfServiceAlone.Objection(new(state, entry.Record, entry.Definition, node)) is null
            && (entry.Record.Owner != name || NodeBans.Find(entry.Record, name, state.Situation.Now) is null)
            && (!entry.IsRunning
                || (membership.IsAvailable(name) && !NodeFailures.Has(entry.Record, name, membership, DateTimeOffset.MinValue)))
            && (entry.Definition.InClone is not { IsRole: true } || node == entry.First
                || (name != entry.Record.Journey?.Origin && name != entry.Record.Owner
                    && Promotion.WhyBehind(state, entry.Definition, name) is null));
    }
}
