using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.Constraints;
using Quorate.Scheduler.Core.Placement.State;
using static Quorate.Scheduler.Core.Placement.Search.SearchEntry;

namespace Quorate.Scheduler.Core.Placement.Search;

/// <summary>Builds the assignment to which the first choice leads. A service whose first choice cannot come true gets no node.</summary>
internal sealed class AssignmentBuilder(PlacementState state, EntryStates states, Dictionary<ServiceName, ServicePlan> plans)
{
    private readonly Assignment _assignment = new(state);

    private ClusterConfiguration Configuration => state.Configuration;

    private OrderedDictionary<ServiceName, SearchEntry> Entries => _assignment.Entries;

    /// <param name="unsettled">The services that are down or are changing their nodes.</param>
    public Assignment Build(IEnumerable<ServiceRecord> unsettled)
    {
        AddWithTies(unsettled.Concat(state.Index.Exclusives));
        RankExclusives();
        int best = Entries.Values.Where(entry => !entry.IsFixed).Min(entry => (int?)entry.Priority) ?? int.MaxValue;
        AddWithTies(state.Index.Occupants.Where(each => each.Definition?.Priority > best).Select(each => each.Record));
        CountOthers();
        foreach (IGrouping<SearchEntry, SearchEntry> dependents in Entries.Values.Where(entry => entry.IsTied)
            .SelectMany(entry => entry.Needs.Select(need => need.Entry).Union(entry.Hosts.SelectMany(hosts => hosts)), ValueTuple.Create)
            .ToLookup(pair => pair.Item2, pair => pair.Item1))
        {
            dependents.Key.Dependents = [.. dependents];
        }

        WeakenDisplaced();
        MarkRestarts();
        PlaceFirstChoices();
        return _assignment;
    }

    private void AddWithTies(IEnumerable<ServiceRecord> records)
    {
        int next = Entries.Count;
        foreach (ServiceRecord record in records)
        {
            Add(record.Name);
        }

        for (; next < Entries.Count; next++)
        {
            SearchEntry entry = Entries.GetAt(next).Value;
            if (entry.Definition is not { Dependencies: [], Hosts: [] } || !Configuration.TiedTo(entry.Record.Name).IsEmpty
                || Configuration.Holdings.SharedBy(entry.Record.Name).Any())
            {
                Tie(entry);
            }
        }
    }

    /// <summary>Null for a service that is not configured, or whose record was not loaded.</summary>
    private SearchEntry? Add(ServiceName name)
    {
        if (!Entries.TryGetValue(name, out SearchEntry? entry)
            && Configuration.FindService(name) is { } definition && state.Find(name) is { } record)
        {
            entry = new(definition, record, state.Capacity?.Table.DemandsOf(definition) ?? []) { Plan = plans.GetValueOrDefault(name) };
            states.Read(Entries[name] = entry);
        }

        return entry;
    }

    private void Tie(SearchEntry entry)
    {
        ServiceName name = entry.Record.Name;
        List<(SearchEntry, Relation)> relations = [];
        foreach (Constraint constraint in state.Constraints.Of(name))
        {
            Relate(constraint.Other, constraint.ExcludesOther ? Relation.NotBoth
                : constraint.Colocate == Colocation.Always ? Relation.SameNode
                : constraint.Colocate == Colocation.Never ? Relation.DifferentNodes : null);
        }

        foreach (ServiceDefinition follower in Configuration.FollowersOf(name))
        {
            Relate(follower.Name, follower.Hosts.Any(host => host.Except == name) ? Relation.DifferentNodes : null);
        }

        foreach (ServiceName role in entry.Definition.Hosts.Select(host => host.Except).OfType<ServiceName>())
        {
            Relate(role, Relation.DifferentNodes);
        }

        foreach ((ServiceName rival, bool mayShareNode) in state.Held.RivalsOf(entry.Record))
        {
            Relate(rival, mayShareNode ? Relation.SameNode : Relation.NotBoth);
        }

        entry.Relations = [.. relations];
        entry.Hosts = [.. entry.Definition.Hosts.Select(host => host.Hosts.Select(Add).OfType<SearchEntry>().ToArray())];

        // A dependent keeps running while a recovery is delayed.
        entry.Needs = [.. entry.Definition.Needs.Select(Add).OfType<SearchEntry>().Select(needed => (needed, IsHard:
            needed is not { IsOff: true, Record.State: ServiceState.Recovering }
            && entry.Definition.Dependencies.Any(each => each.Target == needed.Record.Name && each.Require == Requirement.Always)))
            .Where(need => need.IsHard || !MovesWithout(entry, need.needed))];

        void Relate(ServiceName other, Relation? relation)
        {
            if (Add(other) is { } related && relation is { } kind)
            {
                relations.Add((related, kind));
            }
        }
    }

    /// <summary>A migration is no start. A soft dependent leaves a drained node first, while its dependency still runs there.</summary>
    private bool MovesWithout(SearchEntry dependent, SearchEntry soft) => !soft.IsRunning
        && ((state.MayRun(dependent.Record) && Lifecycle.IsMigratory(dependent.Definition))
            || (dependent is { IsRunning: false, First: not Nowhere } && soft.Record is { State: ServiceState.Started, Owner: { } owner }
                && owner == (dependent.Record.Owner ?? dependent.Record.LastOwner) && state.MayRun(soft.Record)));

    /// <summary>An exclusive service displaces those with a higher number. With a lower priority, they would take turns forever.</summary>
    private void RankExclusives()
    {
        int best = int.MaxValue;
        foreach (IGrouping<int, SearchEntry> equals in Entries.Values.Where(entry => entry.Definition.Exclusive > 0)
            .GroupBy(entry => entry.Definition.Exclusive).OrderByDescending(group => group.Key))
        {
            equals.ToList().ForEach(entry => entry.Priority = Math.Min(entry.Priority, best));
            best = equals.Min(entry => entry.Priority);
        }
    }

    /// <summary>A displaced exclusive service and its dependents must not win the node back just because they ran.</summary>
    private void WeakenDisplaced()
    {
        SearchEntry[] exclusives = [.. state.Index.Exclusives.Select(record => Entries[record.Name])];
        int? waiting = exclusives.Where(entry => entry is { IsOff: false, IsRunning: false, Plan: null or { AwaitedService: null } })
            .Min(entry => (int?)entry.Definition.Exclusive);
        foreach (SearchEntry displaced in exclusives.Where(entry =>
            (state.Displacement.Displaced.ContainsKey(entry.Record) && entry.IsGivingWay)
            || (entry is { Claim: > Claim.Returning, Record.State: not ServiceState.Uninitialized }
                && entry.Definition.Exclusive > waiting)))
        {
            displaced.Claim = Claim.Waiting;
            foreach (ServiceName name in ServiceGraph.Reach(
                displaced.Record.Name, each => Entries[each].Dependents.Select(dependent => dependent.Record.Name)))
            {
                Entries[name].Claim = displaced.IsRunning || !Entries[name].IsRunning ? Claim.Waiting : Entries[name].Claim;
            }
        }
    }

    private void MarkRestarts()
    {
        Queue<SearchEntry> next = new(Entries.Values.Where(entry =>
            entry is { Dependents.Length: > 0, Claim: Claim.Returning, Definition.InClone: null }
            && entry.Record.Journey?.Intent != Intent.Recover && !Lifecycle.IsMigratory(entry.Definition)
            && (state.MayRun(entry.Record) || entry.Record.Journey is { Intent: Intent.Relocate, RequestIds.IsEmpty: false })));
        while (next.TryDequeue(out SearchEntry? leaving))
        {
            foreach (SearchEntry dependent in leaving.Dependents.Where(other =>
                other is { IsRunning: true, IsFixed: false, RestartsAnyway: false, Definition.InClone: null }
                && (other.Needs.Contains((leaving, true)) || other.Follows(leaving))))
            {
                dependent.RestartsAnyway = true;
                next.Enqueue(dependent);
            }
        }
    }

    private void CountOthers()
    {
        foreach ((_, ServiceDefinition? definition, int node) in state.Index.Occupants)
        {
            _assignment.Take(node, definition is null ? [] : state.Capacity?.Table.DemandsOf(definition) ?? [], 1);
        }

        // A service that cannot be managed may remain on its present node, also if it is on its way to another.
        foreach (SearchEntry entry in Entries.Values)
        {
            if (state.IndexOf(state.PresentNodeOf(entry.Record)) is not Nowhere and int node
                && (node == entry.Home || !state.IsParked(entry.Record.Name)))
            {
                _assignment.Count(node, entry.Definition, entry.Demands, -1);
            }

            if (entry.IsFixed && state.IndexOf(entry.Record.UnverifiedTarget) is not Nowhere and int target && target != entry.Home)
            {
                _assignment.Count(target, entry.Definition, entry.Demands, 1);
            }
        }
    }

    private void PlaceFirstChoices()
    {
        // The plan for an earlier cause cannot be taken back, so the hosts of a follower that it starts have to stay.
        foreach (SearchEntry host in Entries.Values.Where(entry => entry is { IsFixed: true, Plan.GivesNode: true, Hosts.Length: > 0 })
            .SelectMany(AllHostsOf).Where(host => host.IsRunning))
        {
            host.First = host.Home;
        }

        // These may overcommit a node or break a rule that an edit has added. That alone stops nothing.
        foreach (SearchEntry entry in Entries.Values.Where(entry => entry.IsRunning && entry.First == entry.Home))
        {
            _assignment.Put(entry, LeavesWithHost(entry) ? Nowhere : entry.Home);
        }

        List<SearchEntry> chosen = [.. Entries.Values.Where(entry => entry.First != Nowhere && entry.First != entry.Home)
            .OrderBy(entry => entry.Plan is not { GivesNode: true } && entry.Claim > Claim.Returning).ThenBy(entry => entry.Rank)
            .ThenBy(entry => Configuration.PositionOf(entry.Record.Name))];
        foreach (SearchEntry entry in chosen.Where(entry => (entry.Claim != Claim.Waiting || entry.IsRunning)
            && _assignment.Fits(entry, entry.First)
            && (entry.Plan is { GivesNode: true } || EligibleNodes.Of(_assignment, entry).Contains(entry.First))))
        {
            _assignment.Put(entry, entry.First);
        }

        Queue<SearchEntry> next = new(chosen);
        while (next.TryDequeue(out SearchEntry? entry))
        {
            if (entry is { IsPlaced: true, IsAtHome: false } && !_assignment.Supports(entry, entry.Node))
            {
                _assignment.Put(entry, Nowhere);
                Array.ForEach(entry.Dependents, next.Enqueue);
            }
        }

        chosen.FindAll(entry => entry is { IsPlaced: false, Claim: Claim.Chosen, Plan: not { GivesNode: true } })
            .ForEach(entry => (entry.Claim, entry.First) = (Claim.Waiting, entry.IsRequested ? entry.First : Nowhere));
    }

    /// <summary>True for a follower whose host leaves the node, and for one that needs a replica where a primary is coming.</summary>
    private bool LeavesWithHost(SearchEntry entry) => entry is { IsFixed: false, Hosts.Length: > 0 }
        && (AllHostsOf(entry).Any(host => host.First != entry.Home && (state.MayRun(host.Record) || host.Claim == Claim.Returning))
            || entry.Definition.Hosts.Any(host => host.Except is { } role && Entries.GetValueOrDefault(role)?.First == entry.Home));

    private IEnumerable<SearchEntry> AllHostsOf(SearchEntry follower) =>
        ServiceGraph.Reach(follower.Record.Name, name => HostsOn(name, follower.Home)).Select(name => Entries[name]);

    private IEnumerable<ServiceName> HostsOn(ServiceName follower, int node) =>
        Entries[follower].Hosts.Select(hosts => _assignment.HostFor(hosts, node)?.Record.Name).OfType<ServiceName>();
}
