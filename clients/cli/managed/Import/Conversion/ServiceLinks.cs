using Quorate.Cli.Import.Cib;

namespace Quorate.Cli.Import.Conversion;

/// <summary>Converts the colocations and orders between services into dependencies.</summary>
internal sealed class ServiceLinks(List<ImportedService> services, Constraints constraints, ImportReport report)
{
    private readonly Dictionary<Primitive, ImportedService> _services =
        services.SelectMany(service => service.Members, (service, member) => (member, service)).ToDictionary();

    public void Add()
    {
        foreach (ColocationConstraint colocation in constraints.Colocations.OrderByDescending(colocation => colocation.IsMandatory))
        {
            if (Ends(colocation.Id, colocation.Dependent, colocation.Target, colocation.IsMandatory) is var (dependent, target))
            {
                Add(colocation, dependent, target);
            }
        }

        foreach (OrderConstraint order in constraints.Orders.OrderByDescending(order => order.IsRequirement))
        {
            if (Ends(order.Id, order.Then, order.First, order.IsRequirement) is var (then, first))
            {
                Add(order, first, then);
            }
        }

        constraints.Handovers.ForEach(order => ReportHandover(order.Id, order.Started, order.Stopped));
        services.ForEach(JoinPrimaries);
        services.ForEach(ReportStoppedNeed);
    }

    /// <summary>Pacemaker 2.1 can start a follower of a group that waits for a stopped resource.</summary>
    private void ReportStoppedNeed(ImportedService service)
    {
        if (!service.IsStopped && service.Main.Links.Count > 0
            && services.Find(other => other.IsStopped && service.Main.Needs(other.Main, link => link.IsNeed)) is { } stopped)
        {
            string members = string.Join(", ", service.Members.Select(member => member.Id));
            report.Note(service.Id, $"it does not start until {stopped.Id} is enabled; this holds for {members}");
        }
    }

    private void ReportHandover(string id, Subject started, Subject stopped)
    {
        if (Find(stopped, stopped.First)?.Links.Any(link => link.Colocate == "avoid" && link.Target == Find(started, started.Last)) == true)
        {
            report.Note(id, $"{stopped.Id} avoids {started.Id}, and leaves its node only after that has started there");
        }
        else
        {
            report.Differs(id, $"it is left out: the stop of {stopped.Id} does not wait for the start of {started.Id}");
        }
    }

    /// <summary>Null, with a finding, if a side is not in the output.</summary>
    private (Placed Dependent, Placed Target)? Ends(string id, Subject dependent, Subject target, bool isNeed)
    {
        if (Find(dependent, dependent.First) is { } one && (Find(target, target.Last) ?? Find(target, target.First)) is { } other)
        {
            if (isNeed && Find(target, target.Last) is null)
            {
                one.Service.IsStopped = true;
                report.Differs(id, $"{one.Service.Id} is disabled, because it needs the stopped resource {target.Last.Id}");
            }

            return (one, other);
        }

        if (dependent.First.IsFenceDevice || target.First.IsFenceDevice)
        {
            report.Note(id, "fence devices are not started or placed");
        }
        else if (Find(dependent, dependent.First) is not null)
        {
            report.Differs(id, $"it is left out together with {target.Id}");
        }

        return null;
    }

    private Placed? Find(Subject subject, Primitive member) => _services.GetValueOrDefault(member)?.In(subject.Role);

    private void Add(ColocationConstraint colocation, Placed dependent, Placed target)
    {
        if (colocation.Score == 0 || (dependent.Service == target.Service && colocation.Score > 0))
        {
            return;
        }

        if (dependent.Service == target.Service || colocation.Dependent.Role == Role.Unpromoted)
        {
            report.Differs(colocation.Id, dependent.Service == target.Service
                ? $"it is left out, because both resources belong to {dependent.Name}"
                : "it is left out, because the replicas of a clone cannot be placed on their own");
        }
        else if (colocation.IsMandatory)
        {
            Follow(colocation, dependent, target);
        }
        else if (colocation.Score == -CibText.Infinity)
        {
            Separate(colocation, dependent, target);
        }
        else
        {
            Prefer(colocation, dependent, target);
        }
    }

    private void Follow(ColocationConstraint colocation, Placed dependent, Placed target)
    {
        // A service knows nothing about promotion scores, so the primary leads unless the service must start first.
        if (!target.HasManyNodes && (OrdersOf(dependent, target).Any(order => order.IsRequirement)
            || (dependent.IsPrimary && !target.IsPrimary && !target.Service.IsStopped && !HasRequirement(target, dependent.Service))))
        {
            (dependent, target) = (target, dependent);
            report.Differs(colocation.Id, $"{dependent.Name} follows {target.Name}, not the reverse");
        }
        else if (!target.HasManyNodes && dependent.Service.CloneOf is not null)
        {
            foreach (Placed part in new[] { dependent, dependent.Service.Main }.Distinct())
            {
                target.Consider(part);
            }

            report.Differs(colocation.Id, $"{target.Name} is placed without regard to promotion scores and failures of {dependent.Name}");
        }
        else if (target.Service.CloneOf is null && !dependent.Service.IsStopped)
        {
            target.Consider(dependent);
            target.Stickiness = CibText.Add(target.Stickiness, dependent.Stickiness);
            report.Differs(colocation.Id, $"{dependent.Name} follows {target.Name}, and is restarted in place; its failures move nothing");
        }

        if (target.Needs(dependent, link => link.IsNeed))
        {
            report.Differs(colocation.Id, $"it is left out, because {target.Name} already needs {dependent.Name}");
            return;
        }

        bool stopsLast = OrdersOf(dependent, target).Any(order => order.Stops) && !OrdersOf(target, dependent).Any(order => order.Stops);
        Add(dependent, new(target, stopsLast ? "start" : null, "follow") { IsReplica = colocation.Target.Role == Role.Unpromoted });
    }

    private void Separate(ColocationConstraint colocation, Placed dependent, Placed target)
    {
        if (!dependent.Standings.Possible.Intersect(target.Service.Main.Standings.Possible).Any())
        {
            report.Note(colocation.Id, "the location constraints already keep these resources apart");
        }
        else if (target.HasManyNodes)
        {
            dependent.Standings = dependent.Standings.Map((node, standing) =>
                target.Standings.Nodes[node].IsPossible ? standing with { Allowed = Condition.False } : standing);
            report.Differs(
                colocation.Id, $"{dependent.Name} is banned from all nodes that {target.Name} may use, even if no instance runs");
        }
        else if (target.IsPrimary && !dependent.IsPrimary && Covers(target.Service.Main, dependent)
            && !target.Needs(dependent, link => link.IsNeed))
        {
            Add(dependent, new(target.Service.Main, null, "follow") { IsReplica = true });
            report.Differs(colocation.Id, $"{dependent.Name} runs only on a node with a running replica of {target.Service.Id}");
        }
        else
        {
            Add(dependent, new(target, null, "never"));
            report.Differs(colocation.Id, $"if one node is left, the one of {dependent.Name} and {target.Name} that runs there stays; "
                + $"Pacemaker would stop {colocation.Dependent.Id} to make room");
        }
    }

    /// <summary>Pacemaker adds up all scores. In Quorate a preference outranks the failover domain and the present node.</summary>
    private void Prefer(ColocationConstraint colocation, Placed dependent, Placed target)
    {
        int strength = Math.Abs(colocation.Score);
        int[] scores = [.. dependent.Standings.Possible.Select(node => dependent.Standings.Nodes[node].Score).Distinct().Order()];
        if (target.HasManyNodes || dependent.HasManyNodes)
        {
            report.Differs(colocation.Id, "it is left out, because a preference cannot involve the instances of a clone");
            return;
        }

        if (scores.Length > 1 && scores.Zip(scores.Skip(1), (lower, higher) => higher - lower).Min() > strength)
        {
            report.Differs(colocation.Id, "it is left out, because the location constraints outweigh it; it no longer breaks their ties");
            return;
        }

        Add(dependent, new(target, null, colocation.Score > 0 ? "prefer" : "avoid"));
        if (dependent.IsPrimary)
        {
            report.Differs(colocation.Id, "it is not added to the promotion scores: it decides only among instances that are not behind");
        }

        if (scores.Length > 1 || target.Standings.Possible.Except(dependent.Standings.Possible).Any())
        {
            report.Differs(colocation.Id, $"the location constraints of {dependent.Name} no longer influence where {target.Name} runs");
        }

        if (strength <= CibText.Add(scores.LastOrDefault() - scores.FirstOrDefault(), dependent.Stickiness))
        {
            report.Differs(colocation.Id, $"this preference now outweighs the stickiness and the preferred nodes of {dependent.Name}");
        }
    }

    private void Add(OrderConstraint order, Placed first, Placed then)
    {
        if (first.Service == then.Service)
        {
            List<Primitive> members = first.Service.Members;
            if (first == then && members.IndexOf(order.First.Last) > members.IndexOf(order.Then.First))
            {
                report.Differs(
                    order.Id, $"it contradicts another order: {order.Then.Id} starts before {order.First.Id}, and stops after it");
            }
        }
        else if (!IsKept(order, first, then))
        {
            Require(order, first, then);
        }
    }

    private static bool IsKept(OrderConstraint order, Placed first, Placed then) => order.Starts
        ? then.Needs(first, link => link.Follows) || (!order.IsMandatory && then.Needs(first, link => link.IsNeed))
        : then.Needs(first, link => link.IsNeed && link.Require != "start")
            || first.Links.Any(link => link.Follows && link.Require == "start" && link.Target.Service == then.Service);

    private void Require(OrderConstraint order, Placed first, Placed then)
    {
        if (!order.IsRequirement || first.Needs(then, link => link.IsNeed) || (first.HasManyNodes && !Covers(first, then)))
        {
            report.Differs(order.Id, order.Starts
                ? $"it is left out: {then.Name} starts without waiting for {first.Name}"
                : $"it is left out: {first.Name} stops without waiting for {then.Name}");
        }
        else if (first.HasManyNodes)
        {
            Add(then, new(first, order.Stops ? null : "start", "follow"));
            report.Differs(order.Id, $"{then.Name} needs the instance of {first.Name} on its own node, and does not wait for the others");
        }
        else
        {
            Add(then, new(first, order.Stops ? "always" : "start", null));
            if (order.Stops)
            {
                report.Differs(
                    order.Id, $"{then.Name} keeps running while {first.Name} is recovered after a failure; Pacemaker restarts it");
            }
        }
    }

    /// <summary>A follower does not attract a primary, so all but the first of its primaries follow the first.</summary>
    private void JoinPrimaries(ImportedService follower)
    {
        Placed[] primaries =
            [.. follower.Main.Links.Where(link => link is { Follows: true, Target.IsPrimary: true }).Select(link => link.Target)];
        foreach (Placed other in primaries.Skip(1)
            .Where(other => !other.Needs(primaries[0], link => link.Follows) && !primaries[0].Needs(other, link => link.IsNeed)))
        {
            Add(other, new(primaries[0], null, "follow"));
            report.Differs(other.Service.Id, $"it is promoted only beside {primaries[0].Name}, because {follower.Id} needs both");
        }
    }

    private IEnumerable<OrderConstraint> OrdersOf(Placed first, Placed then) => constraints.Orders.Where(order =>
        Find(order.First, order.First.Last) is { } earlier && Find(order.Then, order.Then.First) is { } later
        && (earlier == first || earlier == first.Service.Primary) && later == then);

    private bool HasRequirement(Placed first, ImportedService then) =>
        OrdersOf(first, then.Main).Concat(OrdersOf(first, then.In(Role.Promoted))).Any(order => order.IsRequirement);

    private static bool Covers(Placed clone, Placed other) =>
        !other.Standings.Possible.Intersect(other.Service.Main.Standings.Possible).Except(clone.Standings.Possible).Any();

    private static void Add(Placed placed, Link link)
    {
        if (!placed.Links.Any(known => known.Name == link.Name && known.Colocate == link.Colocate && (known.Follows || known == link)))
        {
            placed.Links.Add(link);
        }
    }
}
