using Quorate.Cli.Import.Cib;
using Quorate.Contracts;
using Quorate.Model.Clones;

namespace Quorate.Cli.Import.Conversion;

/// <summary>A <c>target</c> of a dependency, with the values of its attributes.</summary>
internal sealed record Link(Placed Target, string? Require, string? Colocate)
{
    public bool IsReplica { get; init; }

    public bool Follows => Colocate == "follow";

    public bool IsNeed => Follows || Require is not null;

    public string Name => IsReplica ? $"{CloneMember.ReplicaType}:{Target.Service.Id}" : Target.Name.Value;
}

/// <summary>What Quorate places: a service, the instances of a clone, or its primary.</summary>
internal sealed class Placed(ImportedService service, string type, NodeStandings standings)
{
    public ImportedService Service => service;

    public ServiceName Name => new($"{type}:{service.Id}");

    public bool IsPrimary => type == CloneMember.RoleType;

    public bool HasManyNodes => type == CloneMember.CloneType;

    public NodeStandings Standings { get; set; } = standings;

    public int Stickiness { get; set; }

    /// <summary>The nodes on which one of its followers cannot run.</summary>
    public HashSet<CibNode> LastResorts { get; } = [];

    public List<Link> Links { get; } = [];

    /// <summary>Adds the scores and bans of a follower. Pacemaker counts them even while the follower is stopped.</summary>
    public void Consider(Placed follower)
    {
        LastResorts.UnionWith(Standings.Possible.Except(follower.Standings.Possible));
        Standings =
            Standings.Map((node, own) => own with { Score = CibText.Add(own.Score, Math.Max(0, follower.Standings.Nodes[node].Score)) });
    }

    /// <summary>True if it cannot run without the other.</summary>
    public bool Needs(Placed other, Func<Link, bool> counts)
    {
        HashSet<Placed> seen = [this];
        Stack<Placed> open = new(seen);
        while (open.TryPop(out Placed? next))
        {
            foreach (Placed target in next.Links.Where(counts).Select(link => link.Target).Append(next.Service.Main).Where(seen.Add))
            {
                open.Push(target);
            }
        }

        return seen.Contains(other);
    }
}

/// <summary>A <c>service</c> or a <c>clone</c> of the output.</summary>
internal sealed class ImportedService
{
    public ImportedService(string id, List<Primitive> members, Locations locations)
    {
        (Id, Members) = (id, members);
        CloneOf = members[0].Top.IsClone ? members[0].Top : null;
        Guest = members is [var only] && GuestElement.CanMigrate(only) ? only : null;
        Main = new(this, Guest is not null ? "vm" : CloneOf is null ? "service" : CloneMember.CloneType, Sum(isPromoted: false));
        Primary = CloneOf is { IsPromotable: true } ? new(this, CloneMember.RoleType, Sum(isPromoted: true)) : null;
        Main.Stickiness = members.Select(member => member.Stickiness).Aggregate(CibText.Add);

        NodeStandings Sum(bool isPromoted) =>
            members.Select(member => locations.Of(member, isPromoted)).Aggregate((all, next) => all.With(next));
    }

    public string Id { get; }

    /// <summary>In start order.</summary>
    public List<Primitive> Members { get; }

    public CibResource? CloneOf { get; }

    /// <summary>The only member, if the service becomes a <c>vm</c>.</summary>
    public Primitive? Guest { get; }

    public Placed Main { get; }

    public Placed? Primary { get; }

    /// <summary>True if Pacemaker would not start it.</summary>
    public bool IsStopped { get; set; }

    public Placed In(Role role) => role == Role.Promoted ? Primary ?? Main : Main;
}
