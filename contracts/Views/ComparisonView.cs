namespace Quorate.Contracts.Views;

/// <summary>The result of <c>quorate diff</c>.</summary>
public sealed record ComparisonView
{
    public required IReadOnlyList<DifferenceView> Differences { get; init; }

    /// <summary>The eligible nodes that were left out, each with the reason.</summary>
    public required IReadOnlyDictionary<string, string> Unchecked { get; init; }

    /// <summary>How many files, packages, users and groups were compared.</summary>
    public required int Compared { get; init; }
}
