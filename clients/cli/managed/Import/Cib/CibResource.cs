using System.Collections.Immutable;
using System.Xml.Linq;

namespace Quorate.Cli.Import.Cib;

/// <summary>An <c>op</c> with its meta attributes and their defaults.</summary>
internal sealed record Operation(string Id, string Name, TimeSpan Interval, Role Role, Options Meta, Options Parameters)
{
    public bool IsCheck => Name is "monitor" or "status" && Interval > TimeSpan.Zero && Meta.Flag("enabled") != false;
}

/// <summary>A primitive, with all that it inherits from its template, its parents and the defaults.</summary>
internal sealed class Primitive
{
    public required XElement Element { get; init; }

    public required CibResource Top { get; init; }

    public required string Class { get; init; }

    public required string Provider { get; init; }

    public required string Type { get; init; }

    public required Options Meta { get; init; }

    public required Options Parameters { get; init; }

    /// <summary>Has a start and a stop, and in a promotable clone a promote and a demote, whether or not they are configured.</summary>
    public required ImmutableArray<Operation> Operations { get; init; }

    public required Options Utilization { get; init; }

    /// <summary>Why its definition cannot be converted; null if it can.</summary>
    public required string? Defect { get; init; }

    public string Id => Element.Id();

    public string Agent => Provider.Length > 0 ? $"{Provider}:{Type}" : Type;

    public bool IsFenceDevice => Class == "stonith";

    public Role TargetRole => CibText.RoleOf(Meta["target-role"]);

    public int Stickiness => Meta.Score("resource-stickiness") ?? 0;
}

/// <summary>A child of <c>resources</c>: a primitive, a group, a clone or a bundle.</summary>
internal sealed class CibResource(XElement element, Options meta)
{
    public XElement Element => element;

    public string Id => element.Id();

    /// <summary>The name of the element.</summary>
    public string Kind => element.Name.LocalName;

    public Options Meta => meta;

    /// <summary>In start order.</summary>
    public List<Primitive> Members { get; } = [];

    public bool IsClone => Kind is "clone" or "master";

    public bool IsPromotable => Kind == "master" || (IsClone && meta.Flag("promotable") == true);
}
