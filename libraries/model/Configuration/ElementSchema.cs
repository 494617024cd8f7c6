using System.Collections.Immutable;

namespace Quorate.Model.Configuration;

/// <summary>The attributes and children of one <c>cluster.conf</c> element that is not a resource.</summary>
/// <param name="Name">The element's name.</param>
/// <param name="Attributes">The attributes that Quorate reads.</param>
public sealed record ElementSchema(string Name, ImmutableArray<string> Attributes)
{
    public ImmutableArray<ElementSchema> Children { get; init; } = [];

    /// <summary>Attributes of Red Hat Cluster Suite that have no effect, each with the reason.</summary>
    public ImmutableSortedDictionary<string, string> Ignored { get; init; } =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    /// <summary>Why the element and its content have no effect; null if Quorate reads it.</summary>
    public string? NoEffect { get; init; }

    /// <summary>True if all other attributes are options of a fence agent.</summary>
    public bool HasAgentOptions { get; init; }

    /// <summary>True if the element's own reader reports the children that <see cref="Children"/> does not list.</summary>
    internal bool HasOwnChildCheck { get; init; }

    internal ElementSchema Ignoring(string names, string reason) =>
        this with { Ignored = Ignored.AddRange(names.Split(' ').Select(name => KeyValuePair.Create(name, reason))) };
}
