using Quorate.Cli.Import.Cib;

namespace Quorate.Cli.Import.Conversion;

/// <summary>Whether a resource may run on one node, and how much it wants to.</summary>
internal sealed record Standing(Condition Allowed, int Score)
{
    public static Standing Free { get; } = new(Condition.True, 0);

    public bool IsPossible => !Allowed.IsFalse;

    public Standing With(Standing other) => new(Allowed.And(other.Allowed), CibText.Add(Score, other.Score));
}

/// <summary>A location rule with a finite score on attributes that change. It has one condition for each node.</summary>
internal sealed record Wish(string Id, int Strength, IReadOnlyDictionary<CibNode, Condition> Conditions)
{
    /// <summary>The attribute whose value is the score; null for a fixed score.</summary>
    public string? Ranking { get; init; }
}

/// <summary>The result of location constraints, for every node including the remote ones.</summary>
internal sealed record NodeStandings(IReadOnlyDictionary<CibNode, Standing> Nodes, IReadOnlyList<Wish> Wishes)
{
    /// <summary>The cluster nodes that can be allowed.</summary>
    public IEnumerable<CibNode> Possible => Nodes.Where(pair => !pair.Key.IsRemote && pair.Value.IsPossible).Select(pair => pair.Key);

    public NodeStandings With(NodeStandings other) =>
        new(Nodes.ToDictionary(pair => pair.Key, pair => pair.Value.With(other.Nodes[pair.Key])), [.. Wishes, .. other.Wishes]);

    public NodeStandings Map(Func<CibNode, Standing, Standing> change) =>
        this with { Nodes = Nodes.ToDictionary(pair => pair.Key, pair => change(pair.Key, pair.Value)) };
}
