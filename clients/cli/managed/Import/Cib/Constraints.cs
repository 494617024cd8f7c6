using System.Collections.Immutable;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Quorate.Cli.Import.Cib;

/// <summary>A resource that a constraint names, in a role.</summary>
/// <param name="Id">The name in the constraint.</param>
/// <param name="Members">Its primitives, in start order; never empty.</param>
/// <param name="Role">Promoted and Unpromoted only for a promotable clone.</param>
internal sealed record Subject(string Id, ImmutableArray<Primitive> Members, Role Role)
{
    public Primitive First => Members[0];

    public Primitive Last => Members[^1];
}

internal sealed record LocationConstraint(XElement Element, Subject Subject, Match? Match)
{
    public string Id => Element.Id();
}

internal sealed record ColocationConstraint(string Id, Subject Dependent, Subject Target, int Score)
{
    public bool IsMandatory => Score == CibText.Infinity;
}

/// <summary>With <paramref name="Starts"/>, First starts before Then. With <paramref name="Stops"/>, Then stops before First.</summary>
internal sealed record OrderConstraint(string Id, Subject First, Subject Then, bool IsMandatory, bool Starts, bool Stops)
{
    /// <summary>True if Then cannot run without First.</summary>
    public bool IsRequirement => IsMandatory && Starts;
}

/// <summary>The constraints, with sets, tags, templates and patterns expanded.</summary>
internal sealed class Constraints
{
    public List<LocationConstraint> Locations { get; } = [];

    public List<ColocationConstraint> Colocations { get; } = [];

    public List<OrderConstraint> Orders { get; } = [];

    /// <summary>Optional orders by which one resource stops only after another has started.</summary>
    public List<(string Id, Subject Started, Subject Stopped)> Handovers { get; } = [];

    /// <summary>The resources that a constraint makes impossible to convert, with the reasons.</summary>
    public List<(Primitive Resource, string Reason)> Obstacles { get; } = [];

    /// <summary>Pairs of resources of which the first cannot run without the second, and the id of the constraint or group.</summary>
    public IEnumerable<(Primitive Dependent, Primitive Needed, string Id)> Needs(IEnumerable<CibResource> resources) =>
    [
        .. resources.SelectMany(
            resource => resource.Members.Zip(resource.Members.Skip(1), (before, after) => (after, before, resource.Id))),
        .. Colocations.Where(colocation => colocation.IsMandatory)
            .Select(colocation => (colocation.Dependent.First, colocation.Target.Last, colocation.Id)),
        .. Orders.Where(order => order.IsRequirement).Select(order => (order.Then.First, order.First.Last, order.Id)),
    ];
}
