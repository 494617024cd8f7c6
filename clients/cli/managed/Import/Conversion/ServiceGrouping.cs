using System.Collections.Immutable;
using Quorate.Cli.Import.Cib;

namespace Quorate.Cli.Import.Conversion;

/// <summary>Makes one service of the resources that must share a node, and puts them in start order.</summary>
internal sealed class ServiceGrouping(
    ImmutableArray<CibResource> resources, Constraints constraints, Locations locations, ImportReport report)
{
    private readonly ILookup<Primitive, Primitive> _needs =
        constraints.Needs(resources).ToLookup(need => need.Dependent, need => need.Needed);

    public List<ImportedService> Group()
    {
        Dictionary<CibResource, List<CibResource>> sets = Sets([.. Sets([]).Values.Distinct().SelectMany(SeparateGuests)]);
        return [.. resources.GroupBy(resource => sets[resource]).SelectMany(set => Split(InStartOrder([.. set.SelectMany(MembersOf)])))];
    }

    /// <summary>Guests must not restart each other. A single one stays with what it needs, so that its failures move that too.</summary>
    private IEnumerable<CibResource> SeparateGuests(List<CibResource> set) =>
        set.FindAll(resource => resource.Members.Exists(GuestElement.IsGuest)) is var guests && guests.Count > 1 ? guests
        : guests.Where(guest => guest.Members is [var only] && GuestElement.CanMigrate(only)
            && !_needs[only].Any(needed => set.Contains(needed.Top)));

    private Dictionary<CibResource, List<CibResource>> Sets(HashSet<CibResource> separate)
    {
        Dictionary<CibResource, List<CibResource>> sets =
            resources.Except(separate).ToDictionary(resource => resource, resource => (List<CibResource>)[resource]);
        foreach (ColocationConstraint colocation in constraints.Colocations.Where(colocation => colocation.IsMandatory))
        {
            Join(sets, colocation.Dependent.First.Top, colocation.Target.First.Top);
        }

        // Followers of one primary share a node too. Within a service, the order also holds for recovery.
        foreach (OrderConstraint order in constraints.Orders.Where(order => order.IsRequirement))
        {
            if (PrimariesOf(order.First.First.Top).Intersect(PrimariesOf(order.Then.First.Top)).Any())
            {
                Join(sets, order.First.First.Top, order.Then.First.Top);
            }
        }

        return resources.ToDictionary(resource => resource, resource => sets.GetValueOrDefault(resource) ?? [resource]);

        IEnumerable<CibResource> PrimariesOf(CibResource resource) => constraints.Colocations
            .Where(colocation => colocation is { IsMandatory: true, Target.Role: Role.Promoted }
                && sets.GetValueOrDefault(resource)?.Contains(colocation.Dependent.First.Top) == true)
            .Select(colocation => colocation.Target.First.Top);
    }

    private static IEnumerable<Primitive> MembersOf(CibResource resource) => resource.Members.Where(member => !member.IsFenceDevice);

    private static void Join(Dictionary<CibResource, List<CibResource>> sets, CibResource one, CibResource other)
    {
        if (!one.IsClone && !other.IsClone && sets.TryGetValue(one, out List<CibResource>? kept)
            && sets.TryGetValue(other, out List<CibResource>? merged) && kept != merged)
        {
            kept.AddRange(merged);
            merged.ForEach(resource => sets[resource] = kept);
        }
    }

    /// <summary>Follows the groups first, then the mandatory orders, the other orders, the colocations, and the document.</summary>
    private List<Primitive> InStartOrder(List<Primitive> members)
    {
        Dictionary<Primitive, HashSet<Primitive>> earlier = members.ToDictionary(member => member, _ => new HashSet<Primitive>());
        IEnumerable<(Primitive Before, Primitive After)> pairs =
        [
            .. members.Zip(members.Skip(1)).Where(pair => pair.First.Top == pair.Second.Top),
            .. constraints.Orders.OrderByDescending(order => order.IsRequirement).Select(order => (order.First.Last, order.Then.First)),
            .. constraints.Colocations.Where(colocation => colocation.IsMandatory)
                .Select(colocation => (colocation.Target.Last, colocation.Dependent.First)),
        ];
        foreach ((Primitive before, Primitive after) in pairs.Where(
            pair => earlier.ContainsKey(pair.Before) && earlier.ContainsKey(pair.After)))
        {
            if (before != after && !earlier[before].Contains(after))
            {
                foreach (Primitive later in members.Where(member => member == after || earlier[member].Contains(after)))
                {
                    earlier[later].UnionWith([before, .. earlier[before]]);
                }
            }
        }

        List<Primitive> ordered = [];
        while (members.Find(member => !ordered.Contains(member) && earlier[member].All(ordered.Contains)) is { } next)
        {
            ordered.Add(next);
        }

        return ordered;
    }

    /// <summary>A service runs whole, so the resources that Pacemaker keeps stopped become a second service.</summary>
    private IEnumerable<ImportedService> Split(List<Primitive> members)
    {
        HashSet<Primitive> stopped =
            [.. members.Where(member => member.TargetRole == Role.Stopped || !locations.Of(member).Possible.Any())];
        while (members.Find(member => !stopped.Contains(member) && _needs[member].Any(stopped.Contains)) is { } next)
        {
            stopped.Add(next);
        }

        List<Primitive> running = [.. members.Except(stopped)];
        ImportedService? first = running.Count == 0 ? null : Create(running);
        ImportedService? second = stopped.Count == 0 ? null : Create([.. members.Where(stopped.Contains)], first?.Id);
        if (second is { CloneOf: { } clone } && first is not null)
        {
            report.Differs(clone.Id, $"its stopped members are left out: {string.Join(", ", second.Members.Select(member => member.Id))}");
            return [first];
        }

        second?.IsStopped = true;
        if (first is not null && second is not null)
        {
            second.Main.Links.Add(new(first.Main, null, "follow"));
            first.Main.Consider(second.Main);
            report.Differs(second.Id, $"it is stopped while the rest of {first.Id} runs, so it becomes a service of its own that follows "
                + $"{first.Id}; once it is enabled, its failures move nothing");
        }

        return new[] { first, second }.OfType<ImportedService>();
    }

    private ImportedService Create(List<Primitive> members, string? taken = null)
    {
        string id =
            members.Select(member => member.Top).FirstOrDefault(top => top.Kind != "primitive" && top.Id != taken)?.Id ?? members[0].Id;
        ImportedService service = new(id, members, locations);
        if (members.Zip(members.Skip(1)).Any(pair => !_needs[pair.Second].Contains(pair.First)))
        {
            report.Differs(id, $"{string.Join(", ", members.Select(member => member.Id))} become one service in this order: a failure "
                + "also restarts the later resources that do not depend on it, and the service runs whole or not at all");
        }

        int nodes = service.Main.Standings.Possible.Count();
        if (nodes > 0 && members.Take(1).Any(first => locations.Of(first).Possible.Count() > nodes))
        {
            report.Differs(id, "some of its resources are banned from nodes that allow the first; Pacemaker would run a part of it there");
        }

        return service;
    }
}
