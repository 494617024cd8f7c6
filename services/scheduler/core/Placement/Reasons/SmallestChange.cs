using System.Globalization;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.Capacity;
using Quorate.Scheduler.Core.Placement.Rules;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Reasons;

/// <summary>Finds the node on which the fewest changes would let a service start, and of those the one that lacks the least room.</summary>
internal sealed class SmallestChange(PlacementState state)
{
    /// <summary>A longer list would not be read.</summary>
    private const int ChangesMax = 8;

    private ILookup<int, ServiceDefinition> Residents => field ??= state.Index.Occupants
        .Where(each => each.Definition is { InClone: null }).ToLookup(each => each.Node, each => each.Definition!); // just checked

    /// <summary>Null if every node has an obstacle that no such change removes.</summary>
    public string? For(ServiceRecord record, ServiceDefinition definition, ServicePlan plan)
    {
        (int Count, double Share, int Node) best = (ChangesMax + 1, 0, -1);
        Demand[] demands = state.Capacity?.Table.DemandsOf(definition) ?? [];
        for (int node = 0; node < plan.Scores.Length; node++)
        {
            string? objection = plan.Scores[node].Objection;
            if (objection is null
                || (CapacityLedger.IsShortage(objection) ? ([], []) : RulesOn(node, record, definition)) is not var (rules, rivals))
            {
                continue;
            }

            (int count, double share) = (rules.Length, 0);
            foreach (Demand demand in demands)
            {
                long lack = Math.Max(0, Lack(demand, node, rivals));
                (count, share) = (count + Math.Sign(lack), share + ((double)lack / demand.Value));
            }

            best = count > 0 && (count, share, node).CompareTo(best) < 0 ? (count, share, node) : best;
        }

        if (best.Node < 0 || RulesOn(best.Node, record, definition) is not var (changes, leaving))
        {
            return null;
        }

        IEnumerable<string> room =
            from demand in demands
            let lack = Lack(demand, best.Node, leaving)
            where lack > 0
            select string.Create(CultureInfo.InvariantCulture, $"free or add {lack} {demand.Supply.Name}");
        return $"to run it on {state.Nodes[best.Node].Name}, {string.Join(" and ", changes.Concat(room))}";
    }

    private long Lack(Demand demand, int node, ServiceDefinition[] leaving) =>
        demand.Value - demand.Supply.Free[node] - (leaving.Length == 0 ? 0 : state.Capacity?.Table.Sum(leaving, demand.Supply) ?? 0);

    /// <summary>The changes that do not concern room, and the services that they take off the node.</summary>
    private (string[] Changes, ServiceDefinition[] Leaving)? RulesOn(int node, ServiceRecord record, ServiceDefinition definition)
    {
        (NodeName name, ClusterConfiguration configuration) = (state.Nodes[node].Name, state.Configuration);
        if (NodeFilters.WithoutRemedy.Objection(new(state, record, definition with { Where = null }, node)) is not null)
        {
            return null;
        }

        ServiceName[] rivals =
        [
            .. state.Constraints.Of(record.Name).Where(each => state.Constraints.Objection(each, name) is not null)
                .Select(each => each.Other)
                .Union((state.Index.Exclusives.Count == 0 || definition.InClone is not null ? [] : Residents[node])
                    .Where(other => other.Exclusive > 0 || definition.Exclusive > 0).Select(other => other.Name)).Order(),
        ];
        if (rivals.Length > 0
            && (rivals.Any(state.IsParked) || ServiceGraph.Reach(record.Name, NeedsOf).Intersect(rivals).Any()))
        {
            return null;
        }

        string?[] changes =
        [
            NodeBans.Find(record, name, state.Situation.Now) is null ? null : "lift its ban",
            NodeRequirements.Objection(state, definition.Where, name) is null ? null : "meet its rule there",
            .. rivals.Select(rival => $"disable {rival}"),
        ];
        return ([.. changes.OfType<string>()],
            [.. rivals.Where(rival => state.Find(rival)?.Owner == name).Select(configuration.FindService).OfType<ServiceDefinition>()]);
    }

    private IEnumerable<ServiceName> NeedsOf(ServiceName name) =>
        state.Configuration.FindService(name) is { } service
            ? service.Needs.Concat(service.Hosts.Select(host => host.Target)) : [];
}
