namespace Quorate.Contracts.V1;

/// <summary>An executor's response to <see cref="SearchForCopies"/>, for all of its services or for some.</summary>
public sealed record CopiesSearched
{
    public required NodeName Node { get; init; }

    public required Incarnation Incarnation { get; init; }

    public required IReadOnlyList<CopyFinding> Findings { get; init; }
}
